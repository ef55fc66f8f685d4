using Vivim.Agents.Ai.Budgets;
using Vivim.Agents.Ai.Dialects;
using Vivim.Agents.Ai.Prices;
using Vivim.Agents.Forms.V1;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Calls;

/// <summary>The most tokens that a call can count for.</summary>
internal readonly record struct CallSize(long InputTokens, long OutputTokens);

/// <summary>A call whose worst case its keys hold.</summary>
/// <param name="Record">The provider key, with the secrets that it had at that moment.</param>
/// <param name="Payer">The virtual key if there is one, or else the provider key.</param>
internal sealed record ReservedCall(V1.AiCall Call, KeyRecord Record, V1.ApiKey Payer);

/// <summary>Reserves and settles a call on its provider key, and on its virtual key if it has one.</summary>
internal sealed class Reservations(KeyLedger ledger, PriceList prices, AiMeter meter)
{
    /// <summary>The outcome of a call that the provider has answered. A usage that cannot be true leaves the call in doubt.</summary>
    /// <param name="tier">The service tier that the provider has named, if any.</param>
    /// <param name="percent">100, or the model's percentage for a batch.</param>
    public static V1.AiCall Answered(
        V1.AiCall call, V1.ModelPrice price, V1.AiUsage? usage, string? tier, int percent = 100)
    {
        if (usage is null) return Ended(call, V1.AiCallPhase.InDoubt, "USAGE_MISSING");
        if (PriceList.Cost(price, usage, percent) is not { } cost)
            return Ended(call, V1.AiCallPhase.InDoubt, "USAGE_IMPLAUSIBLE");

        // The node has asked for the standard tier, and has no price for a dearer one.
        if (cost > 0 && tier is "priority" or "fast")
            return new(Ended(call, V1.AiCallPhase.InDoubt, KeyCore.UnpricedTier)) { Usage = usage };
        if (cost > call.ReservedMicros) return new(Ended(call, V1.AiCallPhase.InDoubt, KeyCore.Overrun)) { Usage = usage };
        return new(call) { Phase = V1.AiCallPhase.Done, CostMicros = cost, Usage = usage };
    }

    /// <summary>The outcome of a call without a known cost.</summary>
    public static V1.AiCall Ended(V1.AiCall call, V1.AiCallPhase phase, string reason) => new(call) { Phase = phase, Reason = reason };

    /// <summary>A new entry for the log, with its worst case.</summary>
    public V1.AiCall Entry(CallOrder order, Route route, CallSize size, int percent = 100)
    {
        var call = order.EntryFor(route.Key, route.Model);
        (call.AtMs, call.Id) = (ledger.NowMs, $"{Guid.CreateVersion7():n}");
        (call.ReservedTokens, call.PriceVersion) = (size.InputTokens + size.OutputTokens, prices.Table.Version);
        call.ReservedMicros = PriceList.WorstCase(route.Price, size.InputTokens, size.OutputTokens, percent);
        return call;
    }

    /// <summary>
    /// Returns once the reservation is durable.
    /// The virtual key comes first, so that a caller without a budget never touches a provider key.
    /// It takes no cancellation: a reservation that nobody awaits would end in doubt.
    /// </summary>
    /// <param name="timeout">How long the call may take before it is in doubt.</param>
    /// <exception cref="CallRefusedException">A key has refused. Nothing stays reserved.</exception>
    public async Task<ReservedCall> Reserve(CallOrder order, V1.AiCall call, TimeSpan timeout)
    {
        var reservation =
            new Reservation { Call = call, TimeoutMs = (long)timeout.TotalMilliseconds, Tools = { order.Tools }, Hash = order.Hash };
        var own = call.VirtualKey.Length > 0 ? await ReserveOn(call.VirtualKey, reservation) : null;
        try
        {
            var record = await ReserveOn(call.ProviderKey, reservation);
            return new(call, record, (own ?? record).Key);
        }
        catch (CallRefusedException refusal) when (own is not null)
        {
            await ledger.Settle(call.VirtualKey, Ended(call, V1.AiCallPhase.Failed, refusal.Reason.Name));
            throw;
        }
    }

    /// <returns>The virtual key if there is one, or else the provider key. Null if that key has not answered.</returns>
    public async Task<V1.ApiKey?> Settle(V1.AiCall outcome)
    {
        meter.Count(outcome);
        string[] keys = outcome.VirtualKey.Length > 0 ? [outcome.VirtualKey, outcome.ProviderKey] : [outcome.ProviderKey];
        return (await Task.WhenAll(keys.Select(key => ledger.Settle(key, outcome))))[0];
    }

    /// <summary>Creates the key of the embedded model, unless it exists.</summary>
    public async Task CreateEmbedded(CancellationToken cancellation)
    {
        try
        {
            await ledger.Change(new KeyCommand { Key = EmbeddedModel.Name, Create = new() { Key = Router.Embedded } }, cancellation);
        }
        catch (CallRefusedException refusal) when (refusal.Reason == ErrorReason.ApiKeyExists)
        {
            // Another call was first.
        }
    }

    private async Task<KeyRecord> ReserveOn(string key, Reservation reservation)
    {
        try
        {
            return await ledger.Send(new KeyCommand { Key = key, Reserve = reservation }, CancellationToken.None);
        }
        catch (CallRefusedException unknown) when (unknown.Reason == ErrorReason.NotAnswered
            || unknown.Reason == ErrorReason.DatabaseUnavailable)
        {
            // The reservation may have been made all the same.
            _ = ledger.Settle(key, Ended(reservation.Call, V1.AiCallPhase.Failed, unknown.Reason.Name));
            throw;
        }
    }
}
