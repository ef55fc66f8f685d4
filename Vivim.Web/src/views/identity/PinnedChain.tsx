import { device } from "../../device/device.ts";
import { t } from "../../strings.ts";
import { Copyable } from "../frame/Copyable.tsx";
import { Erase } from "./Erase.tsx";

/** The genesis that every proof must lead back to, and the way to forget it. */
export const PinnedChain = () => (
  <div className="grid grid-cols-1 gap-3">
    <p>{t.settings.pinned(device.genesis.chainId)}</p>
    <Copyable name={t.settings.genesisHash} value={device.genesis.hash} />
    <Erase />
  </div>
);
