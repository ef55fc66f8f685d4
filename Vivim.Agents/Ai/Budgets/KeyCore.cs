using Google.Protobuf;
using Vivim.Agents.Ai.Stores;
using Vivim.Agents.Ai.Tables;
using Vivim.Agents.Forms.V1;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Budgets;

/// <summary>
/// The ledger of one API key. It reserves a call's worst case before the call begins, so no call exceeds a limit.
/// Only an operator can charge more than a reservation, by settling a call or unlocking the key.
/// An answer may leave only after <see cref="TakeCommit"/>'s result is durable.
/// </summary>
/// <param name="stored">The stored record, or null if the key does not exist.</param>
/// <param name="openCalls">The stored calls that are started or in doubt.</param>
/// <param name="writeOffAfterMs">How long a call stays in doubt.</param>
internal sealed class KeyCore(string name, KeyRecord? stored, IEnumerable<V1.AiCall> openCalls, long writeOffAfterMs)
{
    /// <summary>The most calls of a provider key that are started or in doubt. A virtual key may have a tenth as many.</summary>
    public const int MaxOpenCalls = 10_000;

    /// <summary>The reason of a call for which the provider reports more than the worst case.</summary>
    public const string Overrun = "USAGE_ABOVE_RESERVATION";

    /// <summary>The reason of a call that the provider has served in a dearer tier than the node has asked for.</summary>
    public const string UnpricedTier = "SERVICE_TIER_UNPRICED";

    private readonly Dictionary<string, V1.AiCall> open = openCalls.ToDictionary(call => call.Id);
    private readonly Dictionary<string, V1.AiCall> changed = [];
    private KeyRecord? record = stored;
    private long storedVersion = stored?.Version ?? 0;

    private KeyRecord Record => record ?? throw ErrorReason.ApiKeyUnknown.Because($"there is no key {name}");

    private V1.ApiKey Key => Record.Key;

    /// <summary>Carries out a command. A refused command changes nothing.</summary>
    public KeyAnswer Handle(KeyCommand command, long nowMs)
    {
        try
        {
            record?.Key.Renew(nowMs);
            if (Apply(command, nowMs)) Record.Version++;
            return new KeyAnswer { Record = Record.Clone() };
        }
        catch (CallRefusedException refusal)
        {
            return new KeyAnswer { Refusal = refusal.ToStored() };
        }
    }

    /// <summary>Returns what has changed since the last commit, or null if nothing has.</summary>
    public KeyCommit? TakeCommit()
    {
        if (record is null || record.Version == storedVersion) return null;
        var commit = new KeyCommit(name, storedVersion, record.Version, record.ToByteArray(), [.. changed.Values]);
        storedVersion = record.Version;
        changed.Clear();
        return commit;
    }

    /// <returns>Whether anything has changed.</returns>
    private bool Apply(KeyCommand command, long nowMs) => command.KindCase switch
    {
        KeyCommand.KindOneofCase.Create => Create(command.Create.Clone(), nowMs),
        KeyCommand.KindOneofCase.Reserve => Reserve(command.Reserve, nowMs),
        KeyCommand.KindOneofCase.Settle => Settle(command.Settle, nowMs),
        KeyCommand.KindOneofCase.Rotate => Rotate(command.Rotate, nowMs),
        KeyCommand.KindOneofCase.Reseal => Reseal(command.Reseal),
        KeyCommand.KindOneofCase.Revoke => Revoke(command.Revoke),
        KeyCommand.KindOneofCase.SetLimits => SetLimits(command.SetLimits.Allowances),
        KeyCommand.KindOneofCase.Move => Move(command.Move),
        KeyCommand.KindOneofCase.Allocate => Allocate(command.Allocate),
        KeyCommand.KindOneofCase.Check => LockIfBehind(command.Check) | AdvanceDueCalls(nowMs),
        KeyCommand.KindOneofCase.Unlock => Unlock(command.Unlock, nowMs),
        _ => throw ErrorReason.InvalidArgument.Because("a newer node has sent this command"),
    };

    private bool Create(KeyRecord created, long nowMs)
    {
        if (record is not null) throw ErrorReason.ApiKeyExists.Because($"there is a key {name} already: choose another name");
        var limits = created.Key.Allowances.ToList();
        record = created;
        Key.CreatedAtMs = nowMs;
        Key.Allowances.Clear();
        Key.Allowances.AddRange(Allowances.Unlimited());
        Key.Renew(nowMs);
        return SetLimits(limits);
    }

    private bool Reserve(Reservation reservation, long nowMs)
    {
        var call = reservation.Call.Clone();
        if (Key.IsVirtual() && !Key.IsAllocation() && !Record.Accepts(reservation.Hash, nowMs)) throw ErrorReason.ApiKeyInvalid.Because();
        if ((Key.Unusable(nowMs) ?? Key.Forbidden(call, reservation.Tools) ?? Key.Shortage(call, nowMs)) is { } refusal) throw refusal;
        if (open.Count >= (Key.IsVirtual() ? MaxOpenCalls / 10 : MaxOpenCalls))
            throw ErrorReason.AiLimited.Because($"the key {name} has {open.Count} calls that are under way or in doubt");
        (call.AtMs, call.Phase, call.DueAtMs) = (nowMs, V1.AiCallPhase.Started, nowMs + reservation.TimeoutMs);
        Key.Hold(call);
        return Log(call);
    }

    /// <summary>A call that is closed already stays as it is, so a node may repeat its outcome.</summary>
    private bool Settle(V1.AiCall outcome, long nowMs)
    {
        if (open.GetValueOrDefault(outcome.Id)?.Clone() is not { } call) return false;
        // Only an operator's settlement comes with a larger reservation.
        if (outcome.CostMicros < 0 || outcome.CostMicros > Math.Max(call.ReservedMicros, outcome.ReservedMicros))
            throw ErrorReason.InvalidArgument.Because($"the call costs 0 to {call.ReservedMicros} micros, which is its reservation");
        call.Usage = outcome.Usage;
        // Each further call could overspend too, so the key that has caused this one waits for an operator.
        if (outcome is { Reason: Overrun or UnpricedTier, Phase: V1.AiCallPhase.InDoubt }
            && (Key.IsVirtual() || call.VirtualKey.Length == 0))
            Key.LockedReason = $"the provider reports more for the call {call.Id} than was reserved";
        if (outcome.Phase == V1.AiCallPhase.InDoubt) return call.Phase == V1.AiCallPhase.Started && Doubt(call, outcome.Reason, nowMs);
        (call.Phase, call.Reason, call.CostMicros, call.DueAtMs) = (outcome.Phase, outcome.Reason, outcome.CostMicros, 0);
        Key.Release(call);
        return Log(call);
    }

    private bool Doubt(V1.AiCall call, string reason, long nowMs)
    {
        (call.Phase, call.Reason, call.DueAtMs) = (V1.AiCallPhase.InDoubt, reason, nowMs + writeOffAfterMs);
        // A free call has no cost to wait for.
        if (call.ReservedMicros == 0) WriteOff(call);
        return Log(call);
    }

    private bool AdvanceDueCalls(long nowMs)
    {
        var due = open.Values.Where(call => call.DueAtMs <= nowMs).Select(call => call.Clone()).ToList();
        foreach (var call in due)
        {
            if (call.Phase == V1.AiCallPhase.Started) Doubt(call, "NOT_SETTLED", nowMs);
            else WriteOff(call);
        }

        return due.Count > 0;
    }

    private void WriteOff(V1.AiCall call)
    {
        (call.Phase, call.CostMicros, call.DueAtMs) = (V1.AiCallPhase.WrittenOff, call.ReservedMicros, 0);
        Log(call);
    }

    private bool Log(V1.AiCall call)
    {
        changed[call.Id] = call;
        if (call.DueAtMs > 0) open[call.Id] = call;
        else open.Remove(call.Id);
        return true;
    }

    private bool Rotate(Rotation rotation, long nowMs)
    {
        if (Key.RevokedReason.Length > 0) throw ErrorReason.ApiKeyRevoked.Because($"the key {name} is revoked: create another");
        (Record.Former, Record.Current) = (rotation.OverlapMs > 0 ? Record.Current : null, rotation.Secret);
        Key.OverlapEndsAtMs = nowMs + rotation.OverlapMs;
        return true;
    }

    /// <summary>An envelope is matched by its ciphertext, so a resealing cannot undo a rotation that has overtaken it.</summary>
    private bool Reseal(Resealing resealing)
    {
        (Record.Current, Record.Former) = (Resealed(Record.Current), Resealed(Record.Former));
        return true;

        KeySecret? Resealed(KeySecret? secret) =>
            resealing.Envelopes.FirstOrDefault(envelope => envelope.SealedSecret == secret?.SealedSecret) ?? secret;
    }

    /// <summary>A virtual key keeps its hashes, so that its holder learns the reason.</summary>
    private bool Revoke(string reason)
    {
        if (Key.RevokedReason.Length > 0) return false;
        Key.RevokedReason = reason;
        if (!Key.IsVirtual()) (Record.Current, Record.Former) = (null, null);
        return true;
    }

    private bool SetLimits(IEnumerable<V1.Allowance> limits)
    {
        foreach (var given in limits)
        {
            if (given.HasLimit) Key.Allowance(given.Meter).Limit = given.Limit;
            else Key.Allowance(given.Meter).ClearLimit();
        }

        return true;
    }

    private bool Allocate(V1.ApiKey allocation)
    {
        Key.ProviderKeys.Clear();
        Key.ProviderKeys.AddRange(allocation.ProviderKeys);
        Key.Permissions = allocation.Permissions.Clone();
        Key.AllocationReason = allocation.AllocationReason;
        return true;
    }

    private bool Move(V1.AllocationMove move)
    {
        if (Key.ProviderKeys is not [var present] || present != move.FromProviderKey) return false;
        (Key.ProviderKeys[0], Key.AllocationReason) = (move.ToProviderKey, move.Reason);
        return true;
    }

    private bool LockIfBehind(KeyMark mark)
    {
        if (!Record.IsBehind(mark)) return false;
        var own = Record.Mark();
        if (mark.UsedMicros >= (Record.Missed?.UsedMicros ?? 0)) Record.Missed = mark;
        Key.LockedReason = $"its ledger is at version {own.Version} with {own.UsedMicros} micros used, "
            + $"but a node has seen version {mark.Version} with {mark.UsedMicros}; check its limits too";
        Record.Version = Math.Max(own.Version, mark.Version);
        if (mark.RevokedReason.Length > 0) Revoke(mark.RevokedReason);
        // A secret that a lost rotation has replaced must not work again.
        if (Key.IsVirtual() && mark.Hash != own.Hash)
            (Record.Current, Record.Former, Key.LockedReason) = (null, null, $"{Key.LockedReason}, and rotate it");
        return true;
    }

    /// <summary>Nobody knows when the lost calls were made, so they count against the present day and month.</summary>
    private bool Unlock(string by, long nowMs)
    {
        Key.LockedReason = "";
        if (Record.Missed is not { } missed) return true;
        var lost = new V1.AiCall
        {
            Id = $"lost-{Record.Version}",
            ProviderKey = Key.IsVirtual() ? "" : name,
            VirtualKey = Key.IsVirtual() ? name : "",
            Caller = by,
            AtMs = nowMs,
            ReservedMicros = Math.Max(0, missed.UsedMicros - Record.Mark().UsedMicros),
            Reason = "LEDGER_RESTORED",
        };
        Key.Hold(lost);
        WriteOff(lost);
        Record.Missed = null;
        return true;
    }
}
