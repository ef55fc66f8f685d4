using Vivim.Protocol;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Archive;

/// <summary>An undo finds a wave's later posts in the log, so it depends on what the archive keeps.</summary>
[SoakTest(SoakPart.Nodes)]
public sealed class WaveArchiveTests : IDisposable
{
    private const string Phishing = "Ваш счёт заблокирован, подтвердите его здесь: http://verify.example/login";

    private readonly TemporaryFolder folder = new();
    private readonly List<Hash256> posts = [];

    public void Dispose() => folder.Dispose();

    [Fact]
    public async Task An_override_lifts_an_archived_wave_from_all_its_posts()
    {
        await using var node = await StartAsync();
        var wave = await HideWaveAsync(node);
        await AgeLogAsync(node, report => report.ArchivedEntries);

        await node.Agents.OverrideDecisionAsync(new() { Id = wave.Id, Reason = "the bank's own" });

        await Eventually.Async(async () => await CountShownAsync(node) == posts.Count);
        await node.Agents.AssertAuditPasses();
    }

    [Fact]
    public async Task An_override_of_a_deleted_wave_fails_and_lifts_no_part_of_it()
    {
        // With so short a retention from the start, the wave could be deleted before its approval.
        Decision wave;
        await using (var keeping = await StartAsync())
        {
            wave = await HideWaveAsync(keeping);
        }

        await using var node = await StartAsync(("decision-log.keep", "1s"));
        await AgeLogAsync(node, report => report.DeletedThrough);

        var overridden = await node.Agents.OverrideDecisionAsync(new() { Id = wave.Id, Reason = "the bank's own" });

        var undo = await node.Agents.Await(overridden.UndoneBy, DecisionState.Failed);
        Assert.Contains("older than decision-log.keep", $"{undo}", StringComparison.Ordinal);
        Assert.Equal(0, await CountShownAsync(node));
    }

    /// <summary>Waits until a figure of the audit covers all that the log has now.</summary>
    private static async Task AgeLogAsync(CommunityNode node, Func<AuditReport, long> figure)
    {
        var last = (await node.Agents.ReadDecisionLogAsync(new() { Limit = 1 })).Entries[0].Sequence;
        await node.Agents.AwaitAnchored();

        // The entries of the last anchor are never archived.
        await CommunityNode.PostAsync(await node.RegisterAsync(), "Сегодня утром мы видели цаплю.");
        await Eventually.ValueAsync(
            () => node.Agents.AuditAgentsAsync(new()), report => figure(report) >= last, report => $"{report}");
    }

    private async Task<Decision> HideWaveAsync(CommunityNode node)
    {
        var spammers = await Task.WhenAll(node.RegisterAsync(), node.RegisterAsync());
        for (var i = 0; i < 4; i++) posts.Add(await CommunityNode.PostAsync(spammers[i % 2], $"{Phishing} {i}"));
        var wave = await node.AwaitDecisionAsync("review_post/", DecisionState.AwaitingApproval);
        await node.ApproveAsync(wave);
        await Eventually.Async(async () => await CountShownAsync(node) == 0);
        return wave;
    }

    private async Task<int> CountShownAsync(CommunityNode node) =>
        (await Task.WhenAll(posts.Select(node.IsShownAsync))).Count(isShown => isShown);

    private async Task<CommunityNode> StartAsync(params (string Key, string Value)[] settings)
    {
        var node = await CommunityNode.StartAsync(
            folder,
            [
                ("agents.moderation.interval", "100ms"), ("moderation.min-copies", "3"),
                ("decision-log.anchor-interval", "100ms"), ("decision-log.archive-after", "1s"),
                ("workers.gc.log-schedule", "every 1s"), .. settings,
            ]);
        await node.StartAgentAsync("moderation");
        return node;
    }
}
