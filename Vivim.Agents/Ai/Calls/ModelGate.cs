using System.Data.Common;
using Microsoft.Extensions.Logging;
using Vivim.Agents.Ai.Dialects;
using Vivim.Agents.Ai.Providers;
using Vivim.Agents.Ai.Secrets;
using Vivim.Agents.Ai.Settings;
using Vivim.Agents.Forms.V1;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Calls;

/// <summary>
/// The only way to a provider. It hands out a client once the stop is ruled out, and the node's own call is in the
/// decision log. It never sees a prompt, so it can log none. Thread-safe.
/// </summary>
/// <param name="oversight">A later part offers it.</param>
internal sealed class ModelGate(
    Func<IModelOversight> oversight, AiSettings settings, MasterKeys masterKeys, ProviderNetwork network, ILogger log)
{
    /// <summary>Refuses during a stop, or if a stop cannot be ruled out.</summary>
    /// <exception cref="CallRefusedException">AGENTS_STOPPED or DATABASE_UNAVAILABLE.</exception>
    public Task RequireOpen(CallOrder order, CancellationToken cancellation) =>
        RefuseOnOutage(oversight().RequirePermit(order, cancellation));

    /// <inheritdoc cref="IModelOversight.CancelOnStop"/>
    public CancellationTokenSource CancelOnStop(CallOrder order, CancellationToken cancellation) =>
        oversight().CancelOnStop(order, cancellation);

    /// <summary>Admits reserved calls. Their request must leave at once, since a stop waits only briefly.</summary>
    /// <param name="calls">Empty if admitted calls are sent again with another secret.</param>
    /// <exception cref="CallRefusedException">AGENTS_STOPPED, MASTER_KEY_UNUSABLE, or the order's own refusal.</exception>
    public async Task<ProviderClient> Admit(
        CallOrder order, IReadOnlyList<AiCall> calls, ApiKey key, KeySecret? secret, CancellationToken cancellation)
    {
        var client = CreateClient(key, secret);
        if (order.Permit is { } permit)
        {
            foreach (var call in calls) await RefuseOnOutage(permit(call));
        }

        if (calls.Any(IsLogged)) await RefuseOnOutage(oversight().LogCalls(order, calls));
        await RequireOpen(order, cancellation);
        client.RenewPermit = token => RequireOpen(order, token);
        return client;
    }

    /// <summary>Returns a client to collect or cancel a submitted batch. That buys nothing, so no stop forbids it.</summary>
    public ProviderClient AdmitPoll(KeyRecord record) => CreateClient(record.Key, record.Current);

    /// <summary>Logs the costs of settled calls. The answers are paid for, so a failure here must not lose them.</summary>
    public async Task Record(CallOrder order, IEnumerable<AiCall> settled)
    {
        var answered = settled.Where(call => IsLogged(call) && call.Phase == AiCallPhase.Done).ToList();
        if (answered.Count == 0) return;
        try
        {
            await oversight().LogCosts(order, answered);
        }
        catch (Exception e) when (e is DbException or CallRefusedException)
        {
            log.LogWarning("the cost of the call {Call} is only in the keys' ledger: {Cause}", answered[0].Id, e.Message);
        }
    }

    /// <summary>Anybody may call the embedded model for free, which must not fill a log that is kept for good.</summary>
    private static bool IsLogged(AiCall call) => call.Purpose.Length > 0 && call.ProviderKey != EmbeddedModel.Name;

    private async Task RefuseOnOutage(Task check)
    {
        try
        {
            await check;
        }
        catch (DbException e)
        {
            log.LogWarning("a model call is refused, because the database fails: {Cause}", e.Message);
            throw ErrorReason.DatabaseUnavailable.Because();
        }
    }

    private ProviderClient CreateClient(ApiKey key, KeySecret? secret) => new(
        network.To(key.AllowsPrivateAddress),
        Provider.Find(key.Provider)!,
        key.Address,
        secret is null ? "" : masterKeys.Open(key, secret),
        settings.StalledAfter);
}
