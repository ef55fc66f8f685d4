using Akka.Actor.Setup;
using Vivim.Storage.Postgres;

namespace Vivim.Actors.Telemetry;

/// <summary>Gives each <see cref="MeasuredJournal"/> on PostgreSQL its pool.</summary>
public sealed class JournalPoolsSetup(IReadOnlyDictionary<string, PostgresPool> pools) : Setup
{
    /// <summary>The pools, by the journal's group.</summary>
    public IReadOnlyDictionary<string, PostgresPool> Pools => pools;
}
