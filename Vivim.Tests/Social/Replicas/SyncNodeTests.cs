using System.Text;
using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using Vivim.Chain.Queries;
using Vivim.Client;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;
using Vivim.Social.Projections;
using Vivim.Social.Replicas.Graph;
using Vivim.Sync.Logs;
using Vivim.Sync.Sessions;

namespace Vivim.Tests.Social.Replicas;

/// <summary>Devices, accounts and projections at two real operators.</summary>
[SystemTest(SystemPart.Messages)]
public sealed partial class SyncNodeTests(SyncOperators net) : IClassFixture<SyncOperators>
{
    [Fact]
    public async Task Two_devices_that_have_edited_apart_end_with_one_digest_and_a_removed_one_is_shut_out()
    {
        await net.Register("alice");
        await net.AddDevice("alice", "phone");
        var post = (await net.Run("post hello --key alice"))["transactionId"];
        await net.Run("draft set trip secret-by-laptop --key alice");
        await net.Run("list add shop milk eggs --key alice");
        await net.Run("draft set trip secret-by-phone --key phone");
        await net.Run("list add shop tea --key phone");
        await net.Run($"bookmark add {post} --note later --key phone");
        Assert.Single((await net.Run("unread --key alice"))["posts"]!.AsArray());

        foreach (var key in (string[])["alice", "phone", "alice"]) await net.Run($"sync --key {key}");

        foreach (var command in (string[])["draft list", "list show", "bookmark list", "sync conflicts"])
        {
            Assert.Equal($"{await net.Run($"{command} --key alice")}", $"{await net.Run($"{command} --key phone")}");
        }

        Assert.Equal(await DigestOf("alice"), await DigestOf("phone"));
        Assert.Equal("secret-by-phone", $"{(await net.Run("draft show trip --key alice"))["text"]}");
        Assert.Equal(3, (await net.Run("list show shop --key alice"))["lists"]![0]!["items"]!.AsArray().Count);
        Assert.Contains("| secret-by-laptop", (await net.Invoke("sync conflicts --accept --key phone"))
            .Output, StringComparison.Ordinal);
        Assert.Empty((await net.Run("unread --key phone"))["posts"]!.AsArray());
        await net.Run("sync --key phone");
        await net.Run("device remove phone --key alice");
        await net.Run("list remove shop --all --key alice");
        Assert.Equal(0, (int)(await net.Run("sync --key alice"))["conflicts"]!);
        Assert.NotEqual(0, (await net.Invoke("sync --key phone")).ExitCode);
        using var signer = net.Keys.Open("alice");
        var stored = await net.Clients[0].Sync(signer).GetChangesAsync(new());
        Assert.DoesNotContain("secret-by", stored.ToByteString().ToString(Encoding.Latin1), StringComparison.Ordinal);
        var bodies = stored.Operations.Select(one => Operation.Decode(one).Body).ToList();
        Assert.DoesNotContain(bodies[^1].KeyId, bodies.SkipLast(3).Select(body => body.KeyId));
        Assert.Equal("LIST_UNKNOWN", await net.Reason("list show shop --key alice"));
    }

    [Fact]
    public async Task The_five_calls_store_whole_batches_and_name_what_they_refuse()
    {
        var did = await net.Register("bob");
        await net.AddDevice("bob", "tablet");
        await net.AddDevice("bob", "robot", "--allow message --purpose agent");
        using var key = net.Keys.Open("tablet");
        using var robot = net.Keys.Open("robot");
        var chainId = (await net.Clients[0].GetGenesisAsync()).ChainId;
        var sync = net.Clients[0].Sync(key);
        Operation[] log = [Sign(key, 1), Sign(key, 2), Sign(key, 3, document: "lists")];

        var early = await sync.ApplyChangesAsync(Batch(log[1]));
        var whole = await sync.ApplyChangesAsync(Batch(log));
        Assert.Equal((1u, 1u, 2u, 1u, 0u), (early.Added, early.Early, whole.Added, whole.Repeated, whole.Early));
        Assert.Equal(whole.State, (await sync.ApplyChangesAsync(Batch(log))).State);
        Assert.Null((await sync.ExchangeStateAsync(new() { Digest = whole.State.Digest })).Clock);
        Assert.Equal(3UL, (await sync.ExchangeStateAsync(new())).Clock.Logs[log[0].Log]);
        Assert.Equal(Batch(log[1..]), await sync.GetChangesAsync(new() { Since = new() { Logs = { [log[0].Log] = 1 } } }));

        var fork = Sign(key, 2, clock: 9);
        var merged = await sync.MergeCrdtAsync(
            new() { Document = "drafts", PeerState = new() { Operations = { fork.Message } } });
        Assert.Equal(Batch(log[0], log[1], fork).Operations, merged.Operations);
        var conflict =
            new Conflict { Candidates = { Candidate(fork, isRemoval: true), Candidate(log[0], isRemoval: false) } };
        var resolved = await sync.ResolveConflictsAsync(new() { Conflicts = { conflict } });
        Assert.Equal(
            (SyncMessages.ToCid(log[0].Id), 2UL), (resolved.Resolutions.Single().Winner, resolved.Forks.Single().Sequence));
        Assert.Equal(Batch(fork), (await sync.ExchangeAsync(SyncMessages.Get([fork.Id]))).Object.Changes);

        var before = await sync.ExchangeStateAsync(new());
        await Refused("SIGNER_NOT_AUTHORIZED", sync.ApplyChangesAsync(Batch(Sign(key, 4), Sign(robot, 1))));
        await Refused("SIGNER_NOT_AUTHORIZED", net.Clients[0].Sync(robot).GetChangesAsync(new()));
        await Refused("OPERATION_IN_FUTURE", sync.ApplyChangesAsync(Batch(Sign(key, 4), Sign(key, 5, clock: 1UL << 60))));
        var logs = Enumerable.Range(1, SyncOperators.MaxLogs).Select(n => Sign(key, 1, salt: n));
        await Refused("SYNC_QUOTA_EXCEEDED", sync.ApplyChangesAsync(Batch([.. logs])));
        await Refused("SYNC_UNSUPPORTED", sync.ExchangeAsync(new SyncPacket { Version = 2, Head = new() }));
        await Refused("SYNC_UNSUPPORTED", sync.ExchangeAsync(new SyncPacket { Version = 1 }));
        await Refused("INVALID_ARGUMENT", sync.ExchangeAsync(SyncMessages.Have([0x61, 0, 99])));
        await Refused("INVALID_ARGUMENT", sync.GetChangesAsync(new() { PageToken = "x" }));
        Assert.Equal(before, await sync.ExchangeStateAsync(new()));

        Operation Sign(
            SigningKey signer, ulong sequence, string document = "drafts", ulong? clock = null, int salt = 0) =>
                Operation.Sign(
            new OperationBody
            {
                Person = $"{did}",
                Key = $"{Did.OfKey(signer.PublicKey)}",
                Salt = ByteString.CopyFromUtf8($"{salt:D16}"),
                Sequence = sequence,
                Clock = clock ?? sequence,
                Document = document,
                KeyId = ByteString.CopyFrom(new byte[8]),
            },
            signer,
            chainId);

        static ChangeSet Batch(params Operation[] operations) =>
            new() { Operations = { operations.Select(one => one.Message) } };

        static ConflictCandidate Candidate(Operation operation, bool isRemoval) =>
            new() { Cid = SyncMessages.ToCid(operation.Id), IsRemoval = isRemoval };

        static async Task Refused(string reason, Task call) =>
            Assert.Equal(reason, (await Assert.ThrowsAsync<VivimException>(() => call)).Reason);
    }

    [Fact]
    public async Task A_rotation_and_a_recovery_keep_the_edits_that_were_not_synced()
    {
        await net.Register("rita");
        await net.Run("draft set kept synced --key rita");
        await net.Run("draft set dropped synced --key rita");
        await net.Run("sync --key rita");
        await net.Run("draft remove dropped --key rita");
        await net.Run("draft set speech unsent --key rita");

        await net.Run("id rotate rita-2 --key rita");
        Assert.Equal(["kept", "speech"], await ListDrafts("rita-2"));
        await net.Run("draft remove speech --key rita-2");
        await net.Run("id rotate rita-2 --key rita");
        await net.Run("draft set letter unsent --key rita-2");
        await net.AddDevice("rita-2", "ritas-phone");
        await net.Run("draft set memo unsent --key ritas-phone");

        await net.Run($"id recover rita-3 --recovery {net.Folder.PathOf("rita.recovery")}");
        Assert.True((bool)(await net.Run("sync --key rita-3"))["isEqual"]!);
        Assert.Equal(["kept", "letter", "memo"], await ListDrafts("rita-3"));
        Assert.Empty((await net.Run("sync conflicts --key rita-3"))["conflicts"]!.AsArray());

        async Task<IEnumerable<string>> ListDrafts(string key) =>
            (await net.Run($"draft list --key {key}"))["drafts"]!.AsArray().Select(draft => $"{draft!["name"]}").Order();
    }

    [Fact]
    public async Task An_account_moves_to_a_new_machine_and_operator_with_its_posts_and_without_a_deleted_one()
    {
        await net.Register("carol");
        var export = net.Folder.PathOf("export");
        var photo = Repository.PathOfFixture("media/tagged.jpg");
        var kept = (await net.Run("post first --key carol"))["transactionId"];
        await net.Run($"edit {kept} second --attach {photo} --key carol");
        var deleted = (await net.Run("post regretted --key carol"))["transactionId"];
        await net.Run("preferences label spam hide --key carol");
        await net.Run("draft set plan moving --key carol");

        var exported = await net.Run($"account export {export} --key carol");
        Assert.Equal((2, 3, 1), ((int)exported["posts"]!, (int)exported["files"]!, (int)exported["operations"]!));
        Assert.Equal("FILE_EXISTS", await net.Reason($"account export {export} --key carol"));
        await net.Run($"delete {deleted} --key carol");
        await net.CatchUp();

        var key = Directory.GetFiles(net.Keys.Folder, "carol*").Single();
        for (var repeat = 0; repeat < 2; repeat++)
        {
            var imported = await net.Run($"account import {export} --key {key}", node: 1, keys: "new-machine");
            Assert.Equal((1, 2), ((int)imported["posts"]!, (int)imported["files"]!));
            Assert.Equal($"{exported["digest"]}", $"{imported["digest"]}");
        }

        Assert.Equal("moving", $"{(await net.Run($"draft show plan --key {key}", node: 1, keys: "new-machine"))["text"]}");
        Assert.Equal(2, (await net.Run("content pins --key carol", node: 1))["pins"]!.AsArray().Count);
        Assert.Single((await net.Run("preferences list --key carol", node: 1))["preferences"]!.AsArray());
        Assert.Equal("second", $"{(await net.Run("feed carol --key carol", node: 1))["posts"]![0]!["text"]}");
        Assert.True((bool)(await net.Run("sync --key carol", node: 1))["isEqual"]!);
        await Eventually.Async(async () =>
            (await net.Invoke("sync --key carol")).Error.Contains("another operator", StringComparison.Ordinal));
        Assert.Equal(1, (int)(await net.Run($"account export {export}-late --key carol"))["operations"]!);
    }

    [Fact]
    public async Task Follows_that_one_projection_has_lost_come_back_and_an_invented_one_goes()
    {
        var dave = await net.Register("dave");
        var erin = await net.Register("erin");
        var fred = await net.Register("fred");
        await net.Run("follow erin --key dave");
        await net.Run("follow fred --key dave");
        await net.CatchUp();
        var projection = net.Nodes[1].Node.Offers.Require<IFollowProjection>();
        await Eventually.ValueAsync(Following, count => count == 2, count => $"{count}");
        SocialFact.Edge[] damage = [new(dave, erin, null), new(dave, fred, null), new(fred, erin, default(EventCursor))];
        Assert.Equal(damage, await projection.TryRepair(damage, long.MaxValue, default));
        await Assert.ThrowsAsync<MalformedException>(CompareWithAlteredProofs);
        Assert.Equal(0, await Following());

        Assert.Contains(
            "3 follows differed; restored 0 and removed 0 here", await Compare(node: 0), StringComparison.Ordinal);
        Assert.Contains(
            "3 follows differed; restored 2 and removed 1 here", await Compare(node: 1), StringComparison.Ordinal);

        Assert.Equal(2, await Following());
        await net.Run("unfollow erin --key dave");
        Assert.Matches("equal, with the digest .* Friendships: equal", await Compare(node: 1));
        Assert.Contains("is named nobody", await Compare(node: 1, "nobody "), StringComparison.Ordinal);

        async Task<int> Following() =>
            (await projection.ReadAll(default).ToListAsync()).SelectMany(page => page)
                .Count(follow => follow.Follower == dave);
    }

    [Fact]
    public async Task Lost_and_invented_friendships_are_repaired()
    {
        var gina = await net.Register("gina");
        var hugo = await net.Register("hugo");
        var ines = await net.Register("ines");
        await net.Run("friend request hugo --key gina");
        await net.Run("friend accept gina --key hugo");
        await net.Run("friend request ines --key gina");
        await net.Run("friend accept gina --key ines");
        await net.CatchUp();
        var projection = net.Nodes[1].Node.Offers.Require<IFollowProjection>();
        await Eventually.Async(async () => (await ListSides()).Exists(side => side.Person == ines));
        var sides = await ListSides();
        SocialFact.Friendship[] damage =
        [
            new(gina, hugo, null),
            new(gina, ines, new FriendshipRecord(gina, IsAccepted: false, default)),
            new(hugo, ines, new FriendshipRecord(hugo, IsAccepted: true, default)),
        ];
        Assert.Equal(damage, await projection.TryRepairFriendships(damage, long.MaxValue, default));

        // A server of its own, since the node's would keep its sets for the next test.
        var peer = net.Nodes[0].Node.Offers;
        var theirs = new FriendshipRelation(peer.Require<IFollowProjection>());
        var server = CreateServer(theirs, peer.Require<IChain>());
        var chain = net.Nodes[1].Node.Offers.Require<IChain>();
        var round = CreateRound(new FriendshipRelation(projection), chain);
        await Eventually.Async(async () =>
            (await round.Run((request, _) => server.Answer(request), default)).Differences == 0
            && sides.SequenceEqual(await ListSides()));

        async Task<List<FriendshipSide>> ListSides() =>
            [.. (await projection.ReadFriendships(default).ToListAsync()).SelectMany(page => page)];
    }

    [Fact]
    public async Task Friendships_are_not_compared_with_the_follows_of_an_older_peer()
    {
        var offers = net.Nodes[0].Node.Offers;
        var friendships = new FriendshipRelation(offers.Require<IFollowProjection>());
        var round = CreateRound(friendships, offers.Require<IChain>());

        var refused = await Assert.ThrowsAsync<CallRefusedException>(
            () => round.Run((_, _) => Task.FromResult(SyncMessages.Head(new StateExchange())), default));

        Assert.Equal(ErrorReason.SyncUnsupported, refused.Reason);
    }

    [Fact]
    public async Task A_node_with_too_many_follows_compares_none_and_names_the_setting()
    {
        await net.Register("nora");
        await net.Register("milo");
        await net.Run("follow nora --key milo");
        await net.CatchUp();
        var offers = net.Nodes[0].Node.Offers;
        var chain = offers.Require<IChain>();
        var follows = new FollowRelation(offers.Require<IFollowProjection>());
        var server = CreateServer(follows, chain);
        var round = CreateRound(follows, chain, maxEdges: 0);

        var refused = await Assert.ThrowsAsync<CallRefusedException>(
            () => round.Run((request, _) => server.Answer(request), default));

        Assert.Equal(ErrorReason.OutOfMemory, refused.Reason);
        Assert.Contains("workers.graphsync.max-edges", round.Refusal, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_first_feed_names_the_mailbox_and_a_feed_elsewhere_leaves_it()
    {
        await net.Register("jana");
        await net.CatchUp();
        await net.Run("feed --key jana", node: 1);

        var (exitCode, _, warnings) = await net.Invoke("feed --key jana");

        Assert.Equal((0, ""), (exitCode, warnings));
        Assert.Equal("MAILBOX_ELSEWHERE", await net.Reason("messages --key jana"));
    }

    [Fact]
    public async Task After_a_recovery_on_a_new_machine_a_feed_elsewhere_warns_and_the_feed_at_home_names_the_mailbox()
    {
        await net.Register("kira");
        await net.CatchUp();
        await net.Run("circle create Garden --key kira", node: 1);
        await net.Run($"id recover kira --recovery {net.Folder.PathOf("kira.recovery")}", keys: "fresh");
        await net.CatchUp();

        var elsewhere = await net.Invoke("feed --key kira", keys: "fresh");
        await net.Run("feed --key kira", node: 1, keys: "fresh");

        Assert.Equal(0, elsewhere.ExitCode);
        Assert.Contains("at your own operator's node", elsewhere.Error, StringComparison.Ordinal);
        var refused = await net.Invoke("messages --key kira --json", keys: "fresh");
        Assert.Contains("MAILBOX_ELSEWHERE", refused.Error, StringComparison.Ordinal);
        Assert.Empty((await net.Invoke("feed --key kira", keys: "fresh")).Error);
    }

    private static EdgeReader CreateReader(IRelation relation, IChain chain, int maxEdges) =>
        new(relation, chain, maxEdges, TimeProvider.System, NullLogger.Instance);

    private static GraphServer CreateServer(IRelation relation, IChain chain) =>
        new(CreateReader(relation, chain, int.MaxValue), chain, TimeProvider.System, default);

    private static GraphRound CreateRound(IRelation relation, IChain chain, int maxEdges = int.MaxValue) =>
        new(CreateReader(relation, chain, maxEdges), chain, TimeProvider.System);

    /// <summary>Runs a round of the second node against the first, which changes one bit of each proof.</summary>
    private Task<GraphOutcome> CompareWithAlteredProofs()
    {
        var chains = net.Nodes.ConvertAll(node => node.Node.Offers.Require<IChain>());
        var follows = net.Nodes.ConvertAll(node => node.Node.Offers.Require<IFollowProjection>());
        var server = CreateServer(new FollowRelation(follows[0]), chains[0]);
        var round = CreateRound(new FollowRelation(follows[1]), chains[1]);
        return round.Run(
            async (request, _) =>
            {
                var answer = await server.Answer(request);
                if (answer.Object is not { } proven) return answer;
                var bytes = proven.Proof.ToByteArray();
                bytes[^1] ^= 1;
                proven.Proof = ByteString.CopyFrom(bytes);
                return answer;
            },
            default);
    }

    private async Task<string> Compare(int node, string peer = "")
    {
        var key = net.Folder.PathOf($"node{node}/keys/operator.key");
        return $"{(await net.Run($"workers run graphsync-local sync {peer}--key {key}", node))["outcome"]}";
    }

    private async Task<string> DigestOf(string key) => $"{(await net.Run($"sync status --key {key}"))["digest"]}";
}
