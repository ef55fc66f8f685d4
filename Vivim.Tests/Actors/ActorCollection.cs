using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Vivim.Actors.Sharding;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Actors;

/// <summary>Tests that start an actor system run one after another: a wait of theirs blocks a thread.</summary>
[CollectionDefinition(ActorTests.Collection)]
public sealed class ActorCollection : ICollectionFixture<WarmJournal>;

/// <summary>
/// Reads and writes a journal before the first test does. The first use in a process compiles the journal's code and queries,
/// which on busy cores takes longer than an actor waits for its recovery.
/// </summary>
public sealed class WarmJournal : IAsyncLifetime
{
    private const string Group = "pool";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    public async ValueTask InitializeAsync()
    {
        using var folder = new TemporaryFolder();
        var config = ConfigurationFactory
            .ParseString($"akka.loggers = [], vivim-journals.{Group}.circuit-breaker.call-timeout = {Limit.TotalSeconds}s")
            .WithFallback(TestSettings.Akka(new DirectoryInfo(folder.PathOf("")), "OFF"));
        var system = ActorSystem.Create("vivim", config);
        try
        {
            var journal = Persistence.Instance.Apply(system).JournalFor($"vivim-journals.{Group}");
            var written = new AtomicWrite(new Persistent(new CheckEntity("warm"), sequenceNr: 1, persistenceId: "warm"));
            await journal.Ask<WriteMessagesSuccessful>(sender => new WriteMessages([written], sender, 0), Limit, default);
            await journal.Ask<ReplayedMessage>(sender => new ReplayMessages(1, 1, 1, "warm", sender), Limit, default);
        }
        finally
        {
            await system.Terminate();
        }
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
