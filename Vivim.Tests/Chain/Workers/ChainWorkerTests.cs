using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Vivim.Actors.Sharding;
using Vivim.Actors.Supervision;
using Vivim.Actors.Tasks;
using Vivim.Actors.Workers;
using Vivim.Chain.BlockMakers;
using Vivim.Chain.Consensus;
using Vivim.Chain.Hosting;
using Vivim.Chain.Ledger;
using Vivim.Chain.Pool;
using Vivim.Chain.Sync;
using Vivim.Chain.Workers;
using Vivim.Extensions;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Storage.Sqlite;
using Vivim.Tests.Actors;
using Vivim.Tests.Gateway;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Chain.Workers;

/// <summary>The workers of the chain's own entities, hosted with these as a node does it.</summary>
[Collection(Collection)]
public sealed class ChainWorkerTests : ActorTests
{
    private readonly SigningKey person = SigningKey.Generate();
    private readonly SqliteSignerStore signers;
    private readonly List<SupervisionEvent> heard = [];
    private readonly PoolRoute route = new();
    private IActorRef pool = ActorRefs.Nobody;
    private IActorRef workers = ActorRefs.Nobody;

    public ChainWorkerTests()
    {
        signers = new SqliteSignerStore(FileOf("signer"));
        signers.Create(ValidatorKey.PublicKey, SignerRow.Initial);
    }

    [Fact]
    public async Task A_restart_of_a_pools_worker_begins_its_partition_anew_and_no_transaction_is_lost()
    {
        await HostPool();
        await HostWorkers([]);
        var partition = PoolPartitions.Of(Did.OfKey(person.PublicKey));
        var worker = $"pool-{partition}";
        await Running(worker);
        var (former, other) = (await Life(pool, $"{partition}"), await Life(pool, $"{(partition + 1) % 8}"));
        Sys.EventStream.Subscribe(TestActor, typeof(SupervisionRecorded));

        TransactionEnvelope[] transactions = [.. Enumerable.Range(0, 40).Select(nonce => Registration(person, (ulong)nonce))];
        for (var i = 0; i < transactions.Length; i++)
        {
            var submitted =
                pool.AskPool<SubmitOutcomes>(new SubmitTransactions(partition, [transactions[i]], 0), Patience, CancellationToken.None);
            if (i == 10) await workers.Ask<WorkerReport>(new RestartWorker(worker, "op"), Patience);
            Assert.Null((await submitted).Outcomes.Single().Refusal);
        }

        await Eventually.Async(async () => (await Report(worker)).Changes.Select(change => change.To)
            .ToList() is [.., WorkerState.Stopping, WorkerState.Stopped, WorkerState.Starting, WorkerState.Running]);
        Assert.NotEqual(former, await Life(pool, $"{partition}"));
        Assert.Equal(other, await Life(pool, $"{(partition + 1) % 8}"));
        Assert.Equal(transactions, (await pool.Ask<Reaped>(new Reap(partition, 100, 1 << 20), Patience)).Transactions);
        var path = $"/system/sharding/pool/{partition}/{partition}";
        var told = await Told(SupervisionKind.Passivated, path);
        Assert.Equal((FailureCause.None, "restarted by op"), (told.Cause, told.Detail));
        await Told(SupervisionKind.Started, path);
        Assert.Equal(
            "40 transactions pending at height 0; 40 of 1000 places taken, 0 by parked ones",
            (await pool.Ask<EntityStatus>(new CheckEntity($"{partition}"), Patience)).Message);
        await AwaitHealth(worker, "^[0-9]+ transactions pending at height 0; ");
    }

    [Fact]
    public async Task A_crash_of_a_worker_is_one_of_its_entity_which_is_back_and_the_chain_goes_on()
    {
        await HostPool();
        var keys = await HostValidators();
        await HostWorkers(keys);
        await Running("validator-1");
        var key = ValidatorEntity.IdOf(keys[0].PublicKey);
        var entities = new (string Worker, string Region, string Entity)[]
        {
            ("pool-7", "pool", "7"), ("block-maker-1", "block-makers", key), ("validator-1", "validators", key),
        };
        var former = await Task.WhenAll(entities.Select(entity => Life(RegionOf(entity.Region), entity.Entity)));
        Assert.Equal(3, former.Distinct().Count());
        Sys.EventStream.Subscribe(TestActor, typeof(SupervisionRecorded));
        foreach (var entity in entities) await workers.Ask<WorkerReport>(new CrashWorker(entity.Worker, "op"), Patience);

        foreach (var (worker, region, entity) in entities)
        {
            var told = await Told(SupervisionKind.Restarted, $"/system/sharding/{region}/{entity}/{entity}");
            Assert.Equal(("CrashedOnPurposeException", "crashed on purpose by op"), (told.Cause.Type, told.Cause.Message));
            await Eventually.Async(async () =>
                await Report(worker) is { State: WorkerState.Running, Metrics.Crashes: 1, Health.Status: HealthStatus.Healthy });
        }

        var height = await Ledger.Read(ledger => ledger.Tip.Height);
        await Eventually.Async(async () => await Ledger.Read(ledger => ledger.Tip.Height) > height + 1);
        var lives = await Task.WhenAll(entities.Select(entity => Life(RegionOf(entity.Region), entity.Entity)));
        Assert.Empty(lives.Intersect(former));
        await AwaitHealth("validator-1", "^did:key:z6Mk[^:]+: height [0-9]+, round [0-9]+, ");
        await AwaitHealth("block-maker-1", "^proposed height [0-9]+, round 0, with 0 transactions$");
    }

    [Fact]
    public async Task A_restart_of_workers_begins_validator_and_block_maker_anew_and_the_chain_goes_on()
    {
        await HostPool();
        var keys = await HostValidators();
        await HostWorkers(keys);
        await Running("validator-1");
        var key = ValidatorEntity.IdOf(keys[0].PublicKey);
        foreach (var (worker, region) in new[] { ("block-maker-1", "block-makers"), ("validator-1", "validators") })
        {
            var former = await Life(RegionOf(region), key);
            await workers.Ask<WorkerReport>(new RestartWorker(worker, "op"), Patience);
            await Eventually.Async(async () => await Report(worker) is { Incarnation: 2, State: WorkerState.Running });
            Assert.NotEqual(former, await Life(RegionOf(region), key));
        }

        var height = await Ledger.Read(ledger => ledger.Tip.Height);
        await Eventually.Async(async () => await Ledger.Read(ledger => ledger.Tip.Height) > height + 1);
        var refused = await workers.Ask<TaskAnswer>(new SubmitTask("validator-1", "task", "vote", "", 0), Patience);
        Assert.Equal((TaskRefusal.UnknownJob, "validator-1 has no job 'vote'; it has none"), (refused.Refusal, refused.Message));
    }

    [Fact]
    public async Task A_validator_whose_signer_store_is_gone_is_degraded_and_names_the_cause()
    {
        await HostPool();
        var keys = await HostValidators();
        var type = Entities(keys).WorkerTypes().Single(one => one.Name == ChainWorker.Validator);
        var worker = type.Create(type.Template with { WorkerId = "validator-1" });
        await Eventually.Async(async () => (await worker.CheckHealth(CancellationToken.None)).Status == HealthStatus.Healthy);

        signers.Dispose();

        await Eventually.Async(async () =>
            await worker.CheckHealth(CancellationToken.None) is { Status: HealthStatus.Degraded } health
            && health.Message.Contains("times in a row: ", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_block_maker_that_fails_its_rounds_is_degraded_until_it_makes_a_block()
    {
        var time = new FakeTimeProvider();
        var partitions = CreateTestProbe();
        var settings = new BlockMakerSettings(Ledger, partitions, Patience) { Clock = time };
        var maker = Sys.ActorOf(Props.Create(() => new BlockMaker(ValidatorKey.PublicKey, settings)));
        ChainWorker worker = new(() => new ChainEntity(maker, "1", "block maker 1")) { AnswerLimit = Patience };

        for (uint round = 0; round < 3; round++)
        {
            Assert.Equal(HealthStatus.Healthy, (await worker.CheckHealth(CancellationToken.None)).Status);
            time.Advance(TimeSpan.FromSeconds(20));
            await Assert.ThrowsAsync<IOException>(() => Build(round, new Status.Failure(new IOException("no pool"))));
        }

        var health = await worker.CheckHealth(CancellationToken.None);
        Assert.Equal(HealthStatus.Degraded, health.Status);
        Assert.StartsWith("it has missed its last 3 rounds: the last block could not be made: no pool; ", health.Message);
        await Build(3, new Reaped([]));
        Assert.Equal(HealthStatus.Healthy, (await worker.CheckHealth(CancellationToken.None)).Status);

        async Task Build(uint round, object answer)
        {
            var built = maker.Ask<BlockBuilt>(new BuildBlock(ValidatorKey.PublicKey, 1, round, 5_000, []), Patience);
            for (var i = 0; i < PoolPartitions.Count; i++)
            {
                await partitions.ExpectMsgAsync<Reap>(Patience);
                partitions.Reply(answer);
            }

            await built;
        }
    }

    [Fact]
    public async Task A_worker_names_the_node_of_its_entity_as_long_as_the_entity_answers()
    {
        ChainWorker worker = new(() => new ChainEntity(TestActor, "3", "pool partition 3")) { AnswerLimit = Patience };
        var checking = worker.CheckHealth(CancellationToken.None);
        await ExpectMsgAsync<CheckEntity>(Patience);
        LastSender.Tell(new EntityStatus("first", "", "node7"));
        await checking;
        Assert.Equal("node7", worker.Node);

        checking = worker.CheckHealth(CancellationToken.None);
        await ExpectMsgAsync<CheckEntity>(Patience);
        LastSender.Tell(new Status.Failure(new AskTimeoutException("silent")));
        await checking;
        Assert.Equal("", worker.Node);
    }

    [Fact]
    public async Task An_entity_that_does_not_answer_makes_its_worker_unhealthy_and_is_named()
    {
        var worker = new ChainWorker(() => new ChainEntity(TestActor, "3", "pool partition 3"))
        {
            AnswerLimit = TimeSpan.FromMilliseconds(50),
        };
        var health = await worker.CheckHealth(CancellationToken.None);
        Assert.Equal(HealthStatus.Unhealthy, health.Status);
        Assert.Matches("^pool partition 3 in /system/testActor[0-9]+ did not answer within 0.05 s$", health.Message);
        using var limit = new CancellationTokenSource(TimeSpan.FromMilliseconds(200));
        Assert.Contains(
            "pool partition 3",
            (await Assert.ThrowsAsync<TimeoutException>(() => worker.Initialize(limit.Token))).Message,
            StringComparison.Ordinal);
        Assert.Contains(
            "has not begun anew",
            (await Assert.ThrowsAsync<TimeoutException>(() => worker.Renew("op", limit.Token))).Message,
            StringComparison.Ordinal);

        await worker.Crash("op", CancellationToken.None);
        Assert.Equal(new CrashEntity("3", "op"), await FishForMessageAsync<object>(message => message is CrashEntity, Patience));
    }

    protected override void AfterAll()
    {
        base.AfterAll();
        signers.Dispose();
        person.Dispose();
    }

    private async Task HostPool()
    {
        await Cluster.Get(Sys).JoinAsync(Cluster.Get(Sys).SelfAddress);
        Sys.StartSupervision(new SupervisionLog(1_000), new SupervisionTally(), null, TimeProvider.System);
        await Entities([]).HostPool(CancellationToken.None);
        pool = route.Region;
    }

    private async Task<IReadOnlyList<SigningKey>> HostValidators()
    {
        await Entities(ValidatorKeys).HostValidators();
        return ValidatorKeys;
    }

    private async Task HostWorkers(IReadOnlyList<SigningKey> validators) =>
        workers =
            (await NodeWorkers.Host(Sys, new WorkerRegistry("local", [.. Entities(validators).WorkerTypes()]), TestLoops.CreateRuntime()))
            .Region;

    private ChainEntities Entities(IReadOnlyList<SigningKey> validators)
    {
        var settings = TestSettings.Of(("workers.defaults.retry.first-pause", "10ms"), ("pool.max-transactions", "8000"));
        var node = TestSettings.CreateContext(settings);
        node.System = Sys;
        var verifier = Sys.ActorOf(Props.Create(() => new SignatureVerifier(Genesis.ChainId, Verified)));
        var known = new KnownHeights(new HeightSignal(), TimeProvider.System);
        var tip = new TestChain().Ledger.Tip;
        var foreign = new ForeignValidators(
            node.Peers, validators, sequence: 0, () => tip, new(TimeProvider.System), TimeProvider.System, Sys.Log);
        var numbered = validators.Index().ToDictionary(key => key.Index + 1, key => key.Item);
        var needs = new EntityNeeds(
            numbered, signers, ChainReader, Ledger, verifier, route, known, foreign, Gossip: null, () => TimeSpan.Zero);
        return new(node, ChainSettings.From(settings.Reader), needs);
    }

    private IActorRef RegionOf(string name) => ClusterSharding.Get(Sys).ShardRegion(name);

    private static async Task<string> Life(IActorRef region, string entity) =>
        (await region.Ask<EntityStatus>(new CheckEntity(entity), Patience)).Incarnation;

    private async Task<SupervisionEvent> Told(SupervisionKind kind, string path)
    {
        while (true)
        {
            if (heard.Find(e => e.Kind == kind && e.Path == path) is { } told) return told;
            heard.Add((await ExpectMsgAsync<SupervisionRecorded>(Patience)).Event);
        }
    }

    /// <summary>Asks until there is an answer: what reaches a worker that has just crashed may be lost.</summary>
    private async Task<WorkerReport> Report(string worker)
    {
        for (var tries = 0; ; tries++)
        {
            try
            {
                return await workers.Ask<WorkerReport>(new ReadWorker(worker), TimeSpan.FromSeconds(2));
            }
            catch (AskTimeoutException) when (tries < 10)
            {
                // Again.
            }
        }
    }

    /// <summary>A report shows the latest probe, which may be older than what the test has seen.</summary>
    private Task<WorkerReport> AwaitHealth(string worker, string pattern) => Eventually.ValueAsync(
        () => Report(worker),
        report => Regex.IsMatch(report.Health.Message, pattern, RegexOptions.None, Patience),
        report => report.Health.Message);

    private Task Running(string worker) => Eventually.Async(async () => (await Report(worker)).State == WorkerState.Running);
}
