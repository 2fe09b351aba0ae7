export { thousandths } from "../../model/quantity.ts";
