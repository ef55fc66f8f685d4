using System.Diagnostics;
using System.Text.Json;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Sql;
using Microsoft.Extensions.Logging.Abstractions;
using Vivim.Actors.Settings;
using Vivim.Agents.Ai.Tools;
using Vivim.Agents.Behaviors;
using Vivim.Agents.Definitions;
using Vivim.Agents.Loop;
using Vivim.Agents.Persistence;
using Vivim.Agents.Reasoning;
using Vivim.Agents.Runtime;
using Vivim.Extensions;
using Vivim.Faults.Cluster;
using Vivim.Faults.Processes;
using Vivim.Protocol.V1;
using Vivim.Storage.Sqlite;

namespace Vivim.Benchmarks;

/// <summary>Durable writes per second. Each writer waits for one write before its next.</summary>
/// <param name="Proposals">Decisions with a call, which also pass the schema, mediation and the approval gate.</param>
internal sealed record DecisionLogReport(int Writers, long JournalAppends, long NoActionDecisions, long Proposals);

/// <summary>Compares logging a decision with appending as many bytes to Akka's SQL journal, both on SQLite.</summary>
internal static class DecisionLogBenchmark
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private static readonly Tool Label = new(
        "label",
        "Labels a post.",
        JsonElement.Parse("""{"type":"object","properties":{"post":{"type":"string"}},"required":["post"]}"""),
        (_, _, _) => throw new InvalidOperationException("nobody approves a call in this benchmark"));

    public static async Task<DecisionLogReport[]> Run() => [await Compare(writers: 1), await Compare(writers: 64)];

    private static async Task<DecisionLogReport> Compare(int writers)
    {
        await using var folder = await WorkFolder.CreateAsync(null);
        using var file = AgentData.Tables.OpenStore(folder.PathOf("agents.db"));
        var store = new AgentStore(file, TimeProvider.System);
        var registry = new AgentRegistry([.. Enumerable.Range(0, writers).Select(i => CreateAgent($"writer{i}"))]);
        var recorders = await Task.WhenAll(registry.All.Select(agent => store.Write(tables =>
        {
            tables.Agents.Update(agent.Name, record => record.Running = true);
            return new DecisionRecorder(store, registry, Incarnation.Claim(tables, agent));
        })));

        var noActions = await MeasureRate(writers, i => Record(recorders[i], hasCall: false));
        var proposals = await MeasureRate(writers, i => Record(recorders[i], hasCall: true));
        var entry = await store.Read(tables => tables.Log.Head.Bytes, default);
        return new DecisionLogReport(
            writers, await MeasureJournal(folder.PathOf("journal.db"), writers, entry), noActions, proposals);
    }

    private static AgentProfile CreateAgent(string name)
    {
        var reference = Path.Combine(Path.GetDirectoryName(BuiltProgram.Gateway()[^1])!, "hocon", "vivim.conf");
        Dictionary<string, string> given = new()
        {
            [$"agents.{name}.tools"] = Label.Name,
            [$"agents.{name}.capabilities"] = "review",
        };
        var settings = new SettingsReader(reference, null, new Dictionary<string, string>(), given);
        var definition = new AgentSection(settings, name).Read([CustomBehavior.BehaviorName], () => [Label.Name]);
        var context = new AgentContext(name, _ => throw new InvalidOperationException("logging needs no key"));
        var tools = new Toolbox([Label], TimeProvider.System, NullLogger.Instance);
        return new AgentProfile(definition, new CustomBehavior(definition), context, new(tools));
    }

    private static async Task Record(DecisionRecorder recorder, bool hasCall)
    {
        var post = Random.Shared.GetHexString(64);
        var task = new AgentTask { Id = $"review/{post}", Capability = "review", Summary = "Review a post", Input = post };
        var proposal = new Proposal(
            hasCall ? Proposal.CreateCall(Label.Name, new { post }) : null, "the rules say so", Confidence: 1);
        var decision = (await recorder.Record(new WorkItem(task), new Verdict([proposal]))).Single();
        if (decision.State == DecisionState.Refused) throw new InvalidOperationException(decision.Note);
    }

    public static async Task<long> MeasureJournal(string path, int writers, byte[] entry)
    {
        await using var file = SqliteDatabase.OpenWriter(path, SqliteJournal.Schema);
        var settings = ConfigurationFactory.ParseString($$"""
            akka.loglevel = ERROR
            akka.persistence.journal.plugin = akka.persistence.journal.sql
            akka.persistence.journal.sql {
              provider-name = "SQLite.MS"
              connection-string = "{{SqliteDatabase.ConnectionString(path, isPooled: true)}}"
              auto-initialize = false
              parallelism = 1
            }
            """);
        using var system = ActorSystem.Create("journal", settings.WithFallback(SqlPersistence.DefaultConfiguration));
        var actors = Enumerable.Range(0, writers).Select(_ => system.ActorOf(Props.Create(() => new Appender()))).ToList();
        var rate = await MeasureRate(writers, i => actors[i].Ask(entry));
        await system.Terminate();
        return rate;
    }

    /// <summary>Warms up for one period, and counts the writes of the next.</summary>
    public static async Task<long> MeasureRate(int writers, Func<int, Task> write)
    {
        var clock = Stopwatch.StartNew();
        var count = 0L;
        await Task.WhenAll(Enumerable.Range(0, writers).Select(async writer =>
        {
            while (clock.Elapsed < 2 * Period)
            {
                if (clock.Elapsed >= Period) Interlocked.Increment(ref count);
                await write(writer);
            }
        }));
        return (long)(count / (clock.Elapsed - Period).TotalSeconds);
    }

    private sealed class Appender : ReceivePersistentActor
    {
        public Appender() => Command<byte[]>(entry => Persist(entry, _ => Sender.Tell(true)));

        public override string PersistenceId { get; } = $"{Guid.NewGuid():n}";
    }
}
