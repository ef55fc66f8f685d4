using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Parts;
using Vivim.Actors.Residents;
using Vivim.Actors.Settings;
using Vivim.Extensions;

namespace Vivim.Social.Residents;

/// <summary>
/// Who may live at this operator, and what all of them store, as a part of a node (docs/operations/public.md#residents).
/// It offers <see cref="IResidents"/>, <see cref="ResidentRegistry"/>, <see cref="InvitationLinks"/> and
/// <see cref="Holdings"/>.
/// </summary>
public sealed class ResidentsPart : INodePart
{
    /// <summary>The pause after a count is so many times its duration, so large tables are counted less often.</summary>
    private const int PauseFactor = 50;

    private static readonly TimeSpan MinPause = TimeSpan.FromSeconds(10);

    /// <inheritdoc/>
    public PartDeclaration Declaration { get; } = new("residents")
    {
        Tables = ResidentData.Tables,
    };

    /// <inheritdoc/>
    public void CheckSettings(SettingsReader settings) => ResidentSettings.From(settings);

    /// <inheritdoc/>
    public async IAsyncEnumerable<NodeStage> Start(
        PartContext node, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var settings = ResidentSettings.From(node.Settings);

        yield return NodeStage.Stores;

        // A restored link may have been used up or revoked since the backup.
        var store = node.Tables.Open(ResidentData.Tables, sql =>
        {
            InvitationTable.RevokeAll(sql);
            node.Loggers.CreateLogger<ResidentsPart>().LogWarning(
                "all invitations are revoked; if the restore had no log, check vivim resident list for lost joins and removals");
        });
        node.Holdings.Totals.Add(new CountedTotal(
            new TotalQuota("residents.max-people", "residents", settings.MaxPeople),
            step => store.Read(ResidentTable.CountPresent, step.Cancellation)));
        node.Holdings.AddEraser(store, ResidentTable.Erasure);

        yield return NodeStage.Entities;
        var registry = new ResidentRegistry(store, settings, node.Clock);
        await registry.Adopt(node.Holdings, cancellation);
        node.Offers.Add<IResidents>(node.Offers.Add(registry));
        node.Offers.Add(new InvitationLinks(store, settings.Site, node.Clock));

        yield return NodeStage.Serve;
        WatchTotals(node, node.Offers.Add(node.Holdings).Totals);
    }

    private static void WatchTotals(PartContext node, List<CountedTotal> totals)
    {
        node.StartLoop(new Loop("resident-totals", step => Recount(totals, step, node.Clock)));
        foreach (var total in totals) node.Health.AddWarning(() => total.Quota.Warning);
        node.Meter.CreateObservableGauge(
            "vivim.residents.used",
            () => Measure(quota => quota.Used),
            description: "What all people of the cluster use of the total that a `setting` limits");
        node.Meter.CreateObservableGauge(
            "vivim.residents.limit",
            () => Measure(quota => quota.Limit),
            description: "The limit of each `setting` for all people of the cluster together");

        IEnumerable<Measurement<long>> Measure(Func<TotalQuota, long> read) => totals.Select(total =>
            new Measurement<long>(read(total.Quota), new KeyValuePair<string, object?>("setting", total.Quota.Setting)));
    }

    private static async Task Recount(List<CountedTotal> totals, LoopStep step, TimeProvider clock)
    {
        var begun = clock.GetTimestamp();
        foreach (var total in totals) await total.Quota.Recount(() => total.Count(step));
        var pause = clock.GetElapsedTime(begun) * PauseFactor;
        await step.Idle(Task.Delay(pause > MinPause ? pause : MinPause, clock, step.Cancellation));
    }
}
