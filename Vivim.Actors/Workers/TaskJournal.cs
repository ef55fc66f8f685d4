using Vivim.Storage.Schemas;
using Vivim.Storage.Sqlite;

namespace Vivim.Actors.Workers;

/// <summary>The journal that the workers of all parts share.</summary>
public static class TaskJournal
{
    /// <summary>Its file, on a node without PostgreSQL.</summary>
    public static readonly DatabaseFile File = SqliteJournal.FileOf(WorkerActor.JournalGroup) with
    {
        Remedy = "put an empty file in its place to go on without the workers' tasks and schedules that are kept in it",
    };
}
