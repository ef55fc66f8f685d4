using Vivim.Actors.Workers;

namespace Vivim.Agents.Health;

/// <summary>The workers and jobs that the rules know, by the names that <c>vivim workers run</c> takes.</summary>
internal static class WorkerJobs
{
    public const string FreeSpace = "free-space";
    public const string SweepContent = "sweep-content";
    public const string MessageUpkeep = "message-upkeep";
    public const string CreateBackup = "create";

    public static string GetGcWorker(string node) => new WorkerId("gc", node).ToString();

    public static string GetDialWorker(string node) => new WorkerId("p2pconnect", node).ToString();

    public static string GetBackupWorker(string node) => new WorkerId("backup", node).ToString();
}
