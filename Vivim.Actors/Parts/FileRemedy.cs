namespace Vivim.Actors.Parts;

/// <summary>Advises the operator how to recover from a damaged or missing data file (docs/operations/troubleshooting.md).</summary>
public static class FileRemedy
{
    private const string FromCopy = "remove it with its -wal and -shm files; then put back a copy";

    /// <summary>Returns the advice for a file, without a final period.</summary>
    public static string Of(string file) => Path.GetFileName(file) switch
    {
        "chain.db" or "state.db" =>
            "stop the node, remove chain.db and state.db, and start it: it gets the chain from its peers. Without peers restore a backup",
        "signer.db" => "replace the validator's key. With an older copy of this file the key could sign twice",
        "journal-pool.db" => $"{FromCopy}, or put an empty file in its place to go on without the transactions that wait in it",
        "journal-consensus.db" => $"{FromCopy}, or put an empty file in its place to go on without the block that was under way",
        "journal-tasks.db" => "put an empty file in its place to go on without the workers' tasks and schedules that are kept in it",
        "content.db" => "restore a backup. In a cluster, you can instead remove it and the folder content: other nodes hold the replicas",
        "ai.db" => $"{FromCopy}, or put an empty file in its place to go on without the API keys, their log and the notes",
        "admissions.db" => "remove it with its -wal and -shm files, and admit the operators' browsers again",
        _ => "put back a copy",
    };
}
