/** Tests which answers to CONFIG SET make the handlers give up a setting. The link is a stand-in. */
import { expect, test, vi } from "vitest";
import type { ActContext } from "../../../handlers/act/context.ts";
import { copySettings } from "../../../handlers/act/copy-settings.ts";
import { LinkError } from "../../../handlers/redis/calls.ts";
import type { CopySettingsAction } from "../../../model/plan.ts";

const replyError = (message: string) => Object.assign(new Error(message), { name: "ReplyError" });

async function copyWith(reply: Error) {
  const [say, ignoreSetting] = [vi.fn(), vi.fn()];
  const links = { redisLink: () => ({ all: async () => [reply] }), ignoreSetting, readSettingsAgain: vi.fn() };
  const action = { from: { pod: { name: "a" } }, member: { pod: { name: "b", uid: "b" } }, settings: { hz: "20" } };
  const { outcome } = await copySettings({ links, say } as unknown as ActContext, action as unknown as CopySettingsAction);
  return { outcome, events: say.mock.calls.map(([reason]) => reason), ignored: ignoreSetting.mock.calls };
}

test.each([new LinkError("Connection is closed."), replyError("BUSY Redis is busy running a script")])(
  "$message: the setting is tried again, without a Warning",
  async (reply) => expect(await copyWith(reply)).toEqual({ outcome: "failed", events: [], ignored: [] }),
);

test("a setting that the server refuses is reported, and given up", async () => {
  const result = await copyWith(replyError("ERR CONFIG SET failed - can't set immutable config"));
  expect(result).toEqual({ outcome: "done", events: ["SettingRefused"], ignored: [["b", "hz"]] });
});
