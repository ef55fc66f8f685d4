using Microsoft.Extensions.Logging;
using Vivim.Agents.Ai.Stores;
using Vivim.Agents.Forms.V1;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Budgets;

/// <summary>What all provider keys together have used today, including reservations.</summary>
/// <param name="BudgetMicros">The sum of the daily budgets of the keys that have one.</param>
public sealed record AiSpend(long UsedMicros, long BudgetMicros, long CallsInDoubt);

/// <summary>
/// Reads all keys every few seconds. It wakes the entities whose calls are due or whose rows went back in time, and saves the witness.
/// </summary>
internal sealed class KeyWatch(KeyLedger ledger, AiStores stores, KeyWitness witness, ILogger log) : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    public AiSpend Spend { get; private set; } = new(0, 0, 0);

    public Extensions.Loop Loop => Extensions.Loop.Every(Interval, "key-watch", Look);

    /// <summary>Looks once, so that a starting node locks a restored key before it serves.</summary>
    public Task TryLook(CancellationToken stopping) => Try(() => Look(stopping), stopping);

    public async ValueTask DisposeAsync() =>
        await Try(() => stores.Run(witness.Save, CancellationToken.None), CancellationToken.None);

    private async Task Try(Func<Task> work, CancellationToken stopping)
    {
        try
        {
            await work();
        }
        catch (Exception e)
        {
            if (!stopping.IsCancellationRequested) log.LogWarning("the API keys cannot be checked: {Cause}", e.Message);
        }
    }

    private async Task Look(CancellationToken cancellation)
    {
        var records = (await ledger.Keys(cancellation)).Values.ToList();
        if (records.Count == 0) return;
        var (open, now) = (await stores.Run(stores.Calls.OpenByKey, cancellation), ledger.NowMs);
        var today = records.Select(record => record.Key).Where(key => !key.IsVirtual())
            .Select(key => (Allowance: key.Allowance(V1.ApiKeyMeter.MicrosPerDay), IsUsable: key.Unusable(now) is null)).ToList();
        Spend = new(
            today.Where(day => day.Allowance.RenewsAtMs > now).Sum(day => day.Allowance.Used),
            today.Where(day => day.IsUsable).Sum(day => day.Allowance.Limit),
            open.Sum(key => key.InDoubt));

        records.ForEach(witness.See);
        await stores.Run(witness.Save, cancellation);
        // The copy may only seem behind, because it is older than the marks. The entity knows.
        var doubted = records.Where(record => record.IsBehind(witness.MarkOf(record.Key.Name))).Select(record => record.Key.Name)
            .Union(open.Where(key => key.DueAtMs <= now).Select(key => key.Key));
        await Task.WhenAll(doubted.Select(key => ledger.Send(new KeyCommand { Key = key, Check = witness.MarkOf(key) }, cancellation)));
    }
}
