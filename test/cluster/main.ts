/** The former path of `npm run cluster`, for scripts that call it directly. */
import "../../scripts/cluster/main.ts";
