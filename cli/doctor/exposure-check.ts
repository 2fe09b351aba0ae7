/** Checks master Services of type LoadBalancer or NodePort for `redis-ha doctor`. Pure. */
import { NO_ADDRESS, serviceFact } from "../../handlers/observe/services/service-fact.ts";
import { ADVICE } from "../../model/advice/catalogue.ts";
import { LABEL } from "../../model/names.ts";
import { type Check, finding } from "./findings.ts";

export const exposure: Check = ({ services }) =>
  services.flatMap((service) => {
    const { namespace = "", name = "" } = service.metadata ?? {};
    const outside = serviceFact(service)?.outside;
    if (outside === undefined || service.spec?.selector?.[LABEL.instance] === undefined) return [];
    const place = `Service ${namespace}/${name}`;
    if (outside.includes(NO_ADDRESS))
      return [
        finding(
          "warning",
          "exposure",
          `${place} is of type LoadBalancer and has no address. The cluster creates no load balancers, or could not create this one`,
          ADVICE.describe(namespace, "service", name),
        ),
      ];
    if (service.spec.externalTrafficPolicy !== "Local") return [];
    return [
      finding(
        "warning",
        "exposure",
        `${place} has externalTrafficPolicy Local: only the master's node answers, and each change of master waits for health checks`,
        ADVICE.routeThroughAllNodes(namespace, name),
      ),
    ];
  });
