import createClient from "openapi-fetch";
import type { paths } from "./inventory.js";

declare const process: { argv: string[]; env: Record<string, string> };

const headers = { Authorization: `Bearer ${process.env.KINGCOBRA_HTTP_TOKEN}` };
const shop = createClient<paths>({ baseUrl: process.argv[2], headers });
for (const attempt of [1, 2]) {
  const { data } = await shop.POST("/inventory/Reserve", {
    params: { header: { "Idempotency-Key": "order-18" } },
    body: { sku: "tea", amount: 2, time: "PT1H" },
  });
  console.log(`attempt ${attempt}: hold ${data?.id}`);
}
const { data } = await shop.GET("/inventory/StockOf", { params: { query: { sku: "tea" } } });
console.log(`free ${data?.free}, held ${data?.held}`);
