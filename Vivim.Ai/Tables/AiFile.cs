using Vivim.Storage.Tables;

namespace Vivim.Ai.Tables;

/// <summary>A lone node's file <c>ai.db</c>: API keys, their calls, batches, jobs and notes. A cluster keeps them in PostgreSQL.</summary>
internal sealed class AiFile : FileDatabase
{
    /// <summary>Opens or creates the file. A deleted row is overwritten, so that a forgotten note is gone.</summary>
    public AiFile(string path)
        : base(path, AiData.Schema) => Execute("PRAGMA secure_delete = ON");

    /// <summary>Waiting for a long report would delay every reservation.</summary>
    public override void Purge() => Execute("PRAGMA busy_timeout = 0; PRAGMA wal_checkpoint(TRUNCATE); PRAGMA busy_timeout = 10000;");
}
