/** Whether the server has refused a command for good. False if it has not answered, or may accept the command later. */
export const isRefusal = (error: Error): boolean =>
  error.name === "ReplyError" && !/^(BUSY|LOADING|MASTERDOWN|NOAUTH)\b/.test(error.message);
