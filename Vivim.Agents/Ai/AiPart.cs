using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Dispatch;
using Vivim.Actors.Messaging;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Actors.Sharding;
using Vivim.Actors.Workers;
using Vivim.Agents.Ai.Budgets;
using Vivim.Agents.Ai.Calls;
using Vivim.Agents.Ai.Context;
using Vivim.Agents.Ai.Embeddings;
using Vivim.Agents.Ai.Items;
using Vivim.Agents.Ai.Keys;
using Vivim.Agents.Ai.Prices;
using Vivim.Agents.Ai.Providers;
using Vivim.Agents.Ai.Secrets;
using Vivim.Agents.Ai.Settings;
using Vivim.Agents.Ai.Stores;
using Vivim.Agents.Ai.Tables;
using Vivim.Agents.Ai.Tools;
using Vivim.Agents.Ai.ToolServers;
using Vivim.Agents.Ai.Turns;
using Vivim.Agents.Ai.Workers;
using Vivim.Agents.Forms.V1;
using Vivim.Chain.Queries;
using Vivim.Extensions;
using Vivim.Protocol.Errors;
using Vivim.Storage.Backups;

namespace Vivim.Agents.Ai;

/// <summary>
/// API keys, providers and the AI workers, as a part of a node (docs/guides/ai.md).
/// It offers <see cref="ApiKeys"/>, <see cref="Allocations"/>, <see cref="AiCalls"/>, <see cref="AiBatches"/>, <see cref="AiRequests"/>
/// and <see cref="ToolServerControl"/>. For people's chats it offers <see cref="IAssistant"/>,
/// <see cref="IAssistantServerTools"/> and <see cref="IAiWorkers"/>.
/// </summary>
public sealed class AiPart : INodePart
{
    private const int Shards = 16;

    private static readonly TimeSpan ServerInterval = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    public PartDeclaration Declaration { get; } = new("ai")
    {
        Serializer = (typeof(KeySerializer), KeySerializer.All),
        Regions = [KeyActor.Region],
        Tables = AiData.Tables,
    };

    /// <inheritdoc/>
    public void CheckSettings(SettingsReader settings) => PriceFile.Read(AiSettings.From(settings).Prices);

    /// <inheritdoc/>
    public async IAsyncEnumerable<NodeStage> Start(PartContext node, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var (settings, clock, log) = (AiSettings.From(node.Settings), node.Clock, node.Loggers.CreateLogger<AiPart>());
        var (prices, programs) = (PriceFile.Read(settings.Prices), ProgramTool.Read(settings.Tools));
        var starter = node.Own(new BlockingThreads("ai tools", 1));
        if (programs.Count > 0) await ProgramTool.RequireSandbox(settings.Tools, starter, cancellation);
        var isFirstStart = IsFirstStart(node);

        yield return NodeStage.Stores;
        var tables = node.Tables.Open(AiData.Tables, sql => RestoredKeys.LockAll(sql, log));
        node.Holdings.AddOwners(tables, NoteTable.Owners);
        node.Holdings.AddEraser(tables, NoteTable.Erasure, JobTable.Erasure);
        var stores = new AiStores(tables);
        var witness = new KeyWitness(settings.Marks.Length > 0 ? settings.Marks : node.Folder.PathOf(KeyWitness.FileName));
        node.Backup.LeaveOut($"AI jobs, and {KeyWitness.FileName}, which must not go back in time");

        yield return NodeStage.Sync;
        RestoredKeys.LockIfRestored(node, tables.Writer, log);
        if (isFirstStart) CreateMasterKey(node, log);

        yield return NodeStage.Entities;
        await ClusterSharding.Get(node.System).StartAsync(
            KeyActor.Region,
            name => Props.Create(() => new KeyActor(name, stores, witness, settings.WriteOffAfter, clock)),
            ShardRegions.Settings(node.System),
            HashCodeMessageExtractor.Create(Shards, message => (message as KeyCommand)?.Key));
        var ledger = new KeyLedger(() => ShardRegions.WhileRunning(node.System, KeyActor.Region), stores, witness, clock, log);
        var watch = node.OwnAsync(new KeyWatch(ledger, stores, witness, log));
        await watch.TryLook(node.Stopping);
        node.StartLoop(watch.Loop);

        yield return NodeStage.Workers;
        var (meter, masterKeys) = (new AiMeter(node.Meter), new MasterKeys(node.Settings));
        var reservations = new Reservations(ledger, prices, meter);
        var network = node.Own(new ProviderNetwork(settings.Proxy));
        var gate = new ModelGate(node.Offers.Require<IModelOversight>, settings, masterKeys, network, log);
        var embedder = node.Offers.Add(node.Own(new Embedder(settings.EmbeddingModel, node.Meter, log)));
        var context = new AttemptContext(settings, reservations, gate, embedder, clock);
        var calls = node.Offers.Add(
            new AiCalls(context, ledger, prices, new Attempts(context, meter, log), OpenItems(node, settings, stores), log));
        var batches = node.Offers.Add(new AiBatches(calls, gate, reservations, ledger, stores));
        node.Offers.Add(new ApiKeys(ledger, masterKeys, stores, prices));
        var budgets = new DailyBudgets(ledger);
        node.Offers.Add(new ModelAccess(calls, budgets, node.Offers.Add(new Allocations(ledger, calls, budgets, log))));
        node.GcJobs.Add(new GcJob(settings.Upkeep, stopping => Upkeep(settings, stores, batches, clock.GetUtcNow(), stopping)));
        WatchSpend(node, watch);

        var tools = NodeTools.Create(node.Offers.Require<IChain>(), clock)
            .Concat(programs.Select(program => program.Value.ToTool(program.Key, settings.Tools, starter)));
        AddWorkers(node, settings, stores, gate, await StartTools(node, [.. tools], stores, masterKeys, network, cancellation));
        node.Offers.Add(ledger);
    }

    /// <summary>Joins the node's tools with those of the tool servers. The start waits for no server.</summary>
    private static async Task<ToolShelf> StartTools(
        PartContext node, List<Tool> own, AiStores stores, MasterKeys masterKeys, ProviderNetwork network, CancellationToken cancellation)
    {
        var log = node.Loggers.CreateLogger<AiPart>();
        var watch = new ServerWatch(stores, masterKeys, network, node.Clock, log);
        var calls = new ServerCalls(watch, node.Measure("server-tools"));
        var tools = node.Offers.Add(new ToolShelf(own, watch, calls, all => new Toolbox(all, node.Clock, log)));
        var control = node.Offers.Add(new ToolServerControl(stores, masterKeys, watch, tools, node.Clock, log));
        node.Offers.Require<ApiKeys>().ResealHooks.Add(control.Reseal);
        await watch.Refresh(cancellation);

        // Two loops, so that a silent server delays no approval.
        node.StartLoop(Extensions.Loop.Every(ServerInterval, "tool-approvals", watch.Refresh));
        node.StartLoop(Extensions.Loop.Every(ServerInterval, "tool-servers", watch.LookAtDue));
        ServerMeter.Watch(node, watch);
        return tools;
    }

    /// <summary>Call it before any part opens its files. Later, a new master key could hide the loss of the real one.</summary>
    private static bool IsFirstStart(PartContext node) => node.Database is DatabaseSettings.Sqlite
        && !File.Exists(Path.Combine(node.Settings.Text("data"), BackupFolder.Chain))
        && !File.Exists(Path.Combine(node.Settings.Text("data"), "ai.db"));

    /// <summary>Nothing needs the key yet, but an export of the node's keys must not lack it.</summary>
    private static void CreateMasterKey(PartContext node, ILogger log)
    {
        try
        {
            new MasterKeys(node.Settings).CreateIfNone();
        }
        catch (CallRefusedException e)
        {
            log.LogWarning("API keys and agents will not work: {Reason}", e.Message);
        }
    }

    private static ItemStore OpenItems(PartContext node, AiSettings settings, AiStores stores)
    {
        var disk = node.Database is DatabaseSettings.Sqlite ? node.Disk : null;
        var quota = new ItemQuota(stores, settings.MaxItemBytes, settings.TotalItemBytes, disk);
        node.Holdings.Totals.Add(quota.Total);
        return new ItemStore(stores, quota);
    }

    private static void AddWorkers(PartContext node, AiSettings settings, AiStores stores, ModelGate gate, ToolShelf tools)
    {
        var offers = node.Offers;
        var signals = node.Own(new JobSignals(new WorkerBus(node.System, node.Clock), node.Clock));
        var jobs = new AiJobs(stores, signals, () => offers.Require<NodeWorkers>().Region, node.Clock);
        var models = offers.Require<ModelAccess>();
        var context = new AiWorkerContext(stores, signals, new LiveJobs(offers.Require<NodeWorkers>));
        var notes = node.Own(new NoteRecall(stores, offers.Require<Embedder>(), node.Clock, node.Stopping));
        var assistant = new Assistant(models, gate, notes, offers.Add<IAiWorkers>(context.LiveJobs));
        offers.Add<IAssistant>(assistant);
        offers.Add<IAssistantServerTools>(new AssistantServerTools(tools, assistant));
        offers.Add(new AiRequests(settings, jobs, notes, tools, node.Clock));
        node.AddWorkers(settings.Workers.Select(config =>
            new WorkerType(config, settings.Scale.Most, Create) { Scale = settings.Scale, MostlyWaits = true }));

        ServiceWorker Create(WorkerConfig config) => config.WorkerType switch
        {
            AiSettings.Assistant => new AssistantWorker(context, assistant, jobs, models, tools),
            AiSettings.ContextPrep => new AiWorker(context),
            AiSettings.Memory => new MemoryWorker(context),
            _ => new ToolWorker(context, tools, assistant),
        };
    }

    private static void WatchSpend(PartContext node, KeyWatch watch)
    {
        var meter = node.Meter;
        meter.CreateObservableGauge(
            "vivim.ai.used.today.micros",
            () => watch.Spend.UsedMicros,
            description: "Millionths of a US dollar that all provider keys have spent or reserved today");
        meter.CreateObservableGauge(
            "vivim.ai.daily.budget.micros",
            () => watch.Spend.BudgetMicros,
            description: "Sum of the provider keys' daily budgets, in millionths of a US dollar");
        meter.CreateObservableGauge(
            "vivim.ai.calls.in.doubt",
            () => watch.Spend.CallsInDoubt,
            description: "The cluster's AI calls whose cost is not known");
    }

    private static async Task<string> Upkeep(
        AiSettings settings, AiStores stores, AiBatches batches, DateTimeOffset now, CancellationToken cancellation)
    {
        var (oldMs, deleted) = ((now - settings.KeepCalls).ToUnixTimeMilliseconds(), 0);
        await stores.Run(() => stores.Jobs.DeleteBefore((now - AiJobs.Retention).ToUnixTimeMilliseconds()), cancellation);
        await stores.Run(stores.Notes.Purge, cancellation);
        await stores.Run(() => stores.Batches.DeleteBefore(oldMs), cancellation);
        var itemsOldMs = (now - settings.KeepItems).ToUnixTimeMilliseconds();
        while (await stores.Run(() => stores.Items.DeleteBefore(itemsOldMs), cancellation) > 0)
        {
            // Small steps let reservations through in between.
        }

        while (await stores.Run(() => stores.Calls.DeleteBefore(oldMs), cancellation) is var more and > 0) deleted += more;
        return $"{await batches.PollOpen(cancellation)} batches have ended, and {deleted} old calls are deleted";
    }
}
