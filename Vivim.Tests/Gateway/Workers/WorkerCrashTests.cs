using System.Runtime.CompilerServices;
using Akka.Actor;
using Vivim.Actors.Workers;
using Vivim.Chain.StateSync;
using Vivim.Faults.Network;
using Vivim.Protocol.Keys;
using Vivim.Social.Content;
using Vivim.Tests.Agents;
using Vivim.Tests.Chain.Trust.Domains;
using Vivim.Tests.Chain.Trust.Slashing;
using Vivim.Transport.Nat;
using Vivim.Transport.Overlays;
using Vivim.Transport.Queries;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway.Workers;

/// <summary>Crashes a worker of each type on a real node, sees the supervision event, and then sees its job done.</summary>
[Collection(ClusterCollection.Name)]
[SystemTest(SystemPart.Node)]
public sealed class WorkerCrashTests(WorkerCrashTests.Network network) : IClassFixture<WorkerCrashTests.Network>
{
    /// <summary>The pause before a restart, for the rows that show that the job waits. They end it themselves.</summary>
    private const string Downtime = "3600s";

    private static readonly Dictionary<string, Row> Rows = new()
    {
        ["pool"] = new(Commits),
        ["block-maker"] = new(Commits),
        ["validator"] = new(Commits),
        ["state-sync"] = new(MakesSnapshot, IsAtPeer: true),
        ["p2pconnect"] = new(Redials, IsAtPeer: true),
        ["discovery"] = new(LearnsContact, IsAtPeer: true),
        ["relaymgr"] = new(Reserves, IsAtPeer: true),
        ["nattraversal"] = new(FindsReachability, IsAtPeer: true),
        ["datasync"] = new(FindsLostFile),
        ["pinmanager"] = new(UnpinsDeletedPost),
        ["backup"] = new(async (worker, _) => Assert.Contains("verified by restoring", await worker.Run("create"))),
        ["gc"] = new(FreesUnpinnedFile),
        ["feedagg"] = new((worker, _) => ShowsPost(worker, new() { Feed = V1.FeedKind.Public })),
        ["notifmgr"] = new(Notifies),
        ["messageidx"] = new((worker, _) => ShowsPost(worker, new() { Feed = V1.FeedKind.Search, Subject = "needle" })),
        ["graphsync"] = new(ComparesFollows, IsAtPeer: true),
        ["assistant"] = new(async (worker, _) => Assert.NotEmpty((await Ask(worker)).Answer)),
        ["context-prep"] = new(async (worker, _) => Assert.True((await Ask(worker)).Context.InputTokens > 0)),
        ["tool-exec"] = new(RunsTool),
        ["memory"] = new(Remembers),
        ["identityver"] = new(VerifiesDomain),
        ["repucalc"] = new(Scores),
        ["slashing"] = new(Slashes),
        ["governance"] = new(ClosesProposal),
    };

    public static TheoryData<string> LocalTypes => [.. Rows.Keys.Where(type => !Rows[type].IsAtPeer && type != "identityver")];

    [Fact]
    public void Each_of_the_24_types_has_a_row()
    {
        var types = network.Main.Gateway.Node.Offers.Require<NodeWorkers>().Registry.Order.Select(type => type.Name);
        Assert.Equal(types.Order(), Rows.Keys.Order());
        Assert.Equal(24, Rows.Count);
    }

    [Theory]
    [MemberData(nameof(LocalTypes))]
    public Task A_crashed_worker_comes_back_and_does_its_job(string type) => Check(network.Main, type);

    [Fact]
    public Task A_crashed_identityver_comes_back_and_does_its_job()
    {
        Need.Program(Dnsmasq.Program);
        return Check(network.Main, "identityver");
    }

    /// <summary>These rows run together, since each needs a new node, which first waits ten seconds for a peer.</summary>
    [Fact]
    public Task A_crashed_worker_of_a_second_operator_comes_back_and_does_its_job() =>
        Task.WhenAll(Rows.Keys.Where(type => Rows[type].IsAtPeer).Select(async type =>
        {
            using var folder = new TemporaryFolder();
            await using var node = await network.StartPeer(folder, type);
            if (type == "p2pconnect") await network.Connect(node);
            await Check(node, type);
        }));

    private static async Task Commits(CrashedWorker worker, Network network)
    {
        await worker.AwaitRestart();

        // Senders are spread over the pool's partitions.
        var people = await Task.WhenAll(Enumerable.Range(0, 32).Select(_ => worker.Node.RegisterAsync()));
        foreach (var person in people) Assert.True((await worker.Node.Client.GetIdentityAsync(person.Did)).Found);
    }

    private static async Task MakesSnapshot(CrashedWorker worker, Network network)
    {
        await network.Connect(worker.Node);
        var actor = worker.Node.Gateway.Node.Actor("state-sync");
        await worker.AssertDoneOnlyAfterRestart(
            async () => (await actor.Ask<StateSyncStatus>(new ReadStateSync())).Newest is not null);
    }

    private static async Task Redials(CrashedWorker worker, Network network)
    {
        var transport = GetOverlay(worker).Transport;
        var open = transport.FindConnection(network.Peers.Self)!;
        var height = network.Main.Chain.Blocks.Newest;
        await Eventually.Async(() => Task.FromResult(worker.Node.Chain.Blocks.Newest > height));
        Assert.True(open.IsOpen);

        await open.Close("a test");
        worker.Require<NodePeers>().Redial(open.Peer);
        await worker.AssertDoneOnlyAfterRestart(() => transport.FindConnection(open.Peer) is not null);
    }

    private static async Task LearnsContact(CrashedWorker worker, Network network)
    {
        await worker.AwaitFailed();
        await network.Connect(worker.Node);
        await worker.AssertDoneOnlyAfterRestart(() => GetOverlay(worker).Directory.Contacts.Count > 0);
    }

    private static async Task Reserves(CrashedWorker worker, Network network)
    {
        await network.Connect(worker.Node);
        await worker.AssertDoneOnlyAfterRestart(() => GetOverlay(worker).Reservations.Holds(network.Peers.Self));
    }

    private static async Task FindsReachability(CrashedWorker worker, Network network)
    {
        await network.Connect(worker.Node);
        await worker.AssertDoneOnlyAfterRestart(() => GetOverlay(worker).Monitor.Verdict.Reachability != Reachability.Unknown);
    }

    private static async Task ComparesFollows(CrashedWorker worker, Network network)
    {
        await network.Connect(worker.Node);
        await Eventually.ValueAsync(() => worker.Run("sync"), outcome => outcome.Contains("equal"), outcome => outcome);
    }

    private static async Task FindsLostFile(CrashedWorker worker, Network network)
    {
        var owner = (await worker.Node.RegisterAsync()).Did;
        var file = await worker.Require<IPostFileStore>().Store(owner, new byte[500_000], default);
        File.Delete(network.FindFiles($"{file}").Single());
        Assert.EndsWith("1 files are damaged or gone", await worker.Run("scrub"));
        await worker.Require<IPostFileStore>().Release(owner, file, default);
    }

    private static async Task FreesUnpinnedFile(CrashedWorker worker, Network network)
    {
        var owner = (await worker.Node.RegisterAsync()).Did;
        var file = await worker.Require<IPostFileStore>().Store(owner, new byte[600_000], default);
        await worker.Require<IPostFileStore>().Release(owner, file, default);
        Assert.NotEmpty(network.FindFiles($"{file}"));
        await Eventually.ValueAsync(() => worker.Run("sweep-content"), _ => network.FindFiles($"{file}") is [], last => last);
    }

    private static async Task UnpinsDeletedPost(CrashedWorker worker, Network network)
    {
        var author = await worker.Node.RegisterAsync();

        // A text that is deleted within seconds is also unpinned as a pending document, but a file only by this worker.
        using var file = new MemoryStream("a file"u8.ToArray());
        var draft = new Vivim.Client.Draft("soon gone") { Attachments = [await author.AttachAsync(file)] };
        var post = Vivim.Protocol.Hash256.FromHex((await author.PostAsync(draft)).TransactionId);
        Assert.Equal(2, await CountPins());
        await author.DeleteAsync(post);
        await worker.AssertDoneOnlyAfterRestart(async () => await CountPins() == 0);

        async Task<int> CountPins() =>
            (await worker.Require<NodeContent>().Pins.List(new($"{author.Did}", "test"), false, null, default)).Pins.Count;
    }

    private static async Task ShowsPost(CrashedWorker worker, V1.ListPostsRequest feed)
    {
        await worker.AwaitRestart();
        var post = await CommunityNode.PostAsync(await worker.Node.RegisterAsync(), "a needle");
        var social = new V1.Social.SocialClient(worker.Node.Gateway.Channel);
        await Eventually.Async(async () => (await social.ListPostsAsync(feed)).Posts.Any(shown => shown.Id == $"{post}"));
    }

    private static async Task Notifies(CrashedWorker worker, Network network)
    {
        await worker.AwaitRestart();
        var node = worker.Node;
        var key = node.CreateKey();
        var followed = await node.RegisterAsync(key);
        await (await node.RegisterAsync()).FollowAsync(followed.Did);
        var social = new V1.Social.SocialClient(node.Gateway.Channel);
        await Eventually.Async(
            async () => (await social.ListNotificationsAsync(new(), node.Gateway.By(key))).Notifications.Count == 1);
    }

    private static Task<V1.AskResponse> Ask(CrashedWorker worker) =>
        worker.Node.Client.Ai(worker.Node.Gateway.OperatorKey).AskAsync(new() { Question = "hello" });

    private static async Task RunsTool(CrashedWorker worker, Network network)
    {
        var run = await worker.Node.Client.Ai(worker.Node.Gateway.OperatorKey).RunToolAsync(new() { Tool = "chain_status" });
        Assert.Contains("height", run.Result);
    }

    private static async Task Remembers(CrashedWorker worker, Network network)
    {
        var ai = worker.Node.Client.Ai(worker.Node.Gateway.OperatorKey);
        var note = await ai.RememberAsync(new() { Text = "cats purr" });
        Assert.Equal([note], (await ai.RecallAsync(new())).Notes);
    }

    private static async Task VerifiesDomain(CrashedWorker worker, Network network)
    {
        var alice = await worker.Node.RegisterAsync();
        await network.Dns.ServeAsync($"_vivim.alice.example,did={alice.Did}");
        await alice.ClaimDomainAsync("alice.example");
        await Eventually.Async(
            async () => (await worker.Node.Client.GetClaimsAsync(alice.Did)).Domain.Status == V1.DomainStatus.Verified);
    }

    private static async Task Scores(CrashedWorker worker, Network network)
    {
        var followed = await worker.Node.RegisterAsync();
        await (await worker.Node.RegisterAsync()).FollowAsync(followed.Did);
        await Eventually.Async(async () => (await worker.Node.Client.GetScoreAsync(followed.Did)).Followers == 1);
    }

    private static async Task Slashes(CrashedWorker worker, Network network)
    {
        var client = worker.Node.Client;
        await worker.Node.RegisterAsync();
        using var key = network.ReadKey("validator-2");
        await client.SlashAsync(SlashingWorkerTests.Equivocate(key, worker.Node.Chain.Genesis.ChainId, worker.Node.Chain.Blocks.Newest));
        await Eventually.Async(
            async () => (await client.ListCandidatesAsync()).Candidates.Any(one => one.Status == V1.CandidateStatus.Tombstoned));
    }

    private static async Task ClosesProposal(CrashedWorker worker, Network network)
    {
        var client = worker.Node.Client;
        using var key = network.ReadKey("validator");
        var deposit = (await client.GetGovernanceAsync()).NextDeposit;
        var proposal = await client.AsValidator(key).ProposeAsync(new() { Title = "a title", Deposit = deposit, StopAgents = new() });
        await Eventually.Async(async () => (await client.GetProposalAsync(proposal.Id)).Proposal.Stage == V1.ProposalStage.NoQuorum);
    }

    private static Overlay GetOverlay(CrashedWorker worker) => GetOverlay(worker.Require<NodePeers>());

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "overlay")]
    private static extern ref Overlay GetOverlay(NodePeers peers);

    private async Task Check(CommunityNode node, string type)
    {
        var worker = await CrashedWorker.Crash(node, type);
        await Rows[type].Job(worker, network);
        await worker.AwaitRestart();
    }

    /// <param name="IsAtPeer">Whether the worker is that of a second operator, who has not connected yet.</param>
    private sealed record Row(Func<CrashedWorker, Network, Task> Job, bool IsAtPeer = false);

    /// <summary>An operator with two validators, so that no block is made without the one that a row has crashed.</summary>
    public sealed class Network : IAsyncLifetime
    {
        private static readonly (string, string) Listen = ("peers.listen", "/ip4/127.0.0.1/tcp/0");

        private readonly TemporaryFolder folder = new();

        internal Dnsmasq Dns { get; } = new();

        internal CommunityNode Main { get; private set; } = null!;

        internal NodePeers Peers => Main.Gateway.Node.Offers.Require<NodePeers>();

        public async ValueTask InitializeAsync() => Main = await CommunityNode.StartAsync(
            folder,
            Listen,
            ("peers.relay.serve", "true"),
            ("genesis.validators", "2"),
            ("genesis.voting-power", "stake"),
            ("genesis.empty-block-interval", "500ms"),
            ("genesis.voting-time", "1s"),
            ("domains.resolvers", $"{Dns.Address}"),
            ("storage.grace", "1s"),
            ("workers.backup.directory", folder.PathOf("backups")),
            ("workers.backup.retry.first-pause", "100ms"),
            ("workers.defaults.retry.first-pause", "100ms"),
            ("workers.pinmanager.retry.longest-pause", Downtime),
            ("workers.pinmanager.retry.first-pause", Downtime));

        public async ValueTask DisposeAsync()
        {
            await Main.DisposeAsync();
            Dns.Dispose();
            folder.Dispose();
        }

        internal SigningKey ReadKey(string name) => SigningKey.ReadFrom(folder.PathOf($"data/keys/{name}.key"));

        internal string[] FindFiles(string name) => Directory.GetFiles(folder.PathOf("data/content"), name, SearchOption.AllDirectories);

        /// <summary>Starts a node that names the main one as its relay, but at an address where nobody listens.</summary>
        internal async Task<CommunityNode> StartPeer(TemporaryFolder own, string type)
        {
            Directory.CreateDirectory(own.PathOf("data/keys"));
            File.Copy(folder.PathOf("data/genesis"), own.PathOf("data/genesis"));
            using var key = SigningKey.Generate();
            key.WriteTo(own.PathOf("data/keys/operator.key"));
            return await CommunityNode.StartAsync(
                own,
                Listen,
                ("peers.relay.use", $"/ip4/127.0.0.1/tcp/{FreePort.Next()}/p2p/{Peers.Self}"),
                ("state-sync.every-heights", type == "state-sync" ? "2" : "0"),
                ($"workers.{type}.retry.first-pause", type == "graphsync" ? "100ms" : Downtime),
                ($"workers.{type}.retry.longest-pause", Downtime));
        }

        internal Task Connect(CommunityNode peer) =>
            peer.Gateway.Node.Offers.Require<NodePeers>().Connect(Peers.Self, Peers.Addresses, default);
    }
}
