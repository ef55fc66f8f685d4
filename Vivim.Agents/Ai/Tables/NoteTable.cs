using Vivim.Protocol.Errors;
using Vivim.Storage.Tables;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Tables;

/// <summary>What the assistant remembers for each person or agent.</summary>
internal sealed class NoteTable(SqlDatabase database)
{
    /// <summary>The most notes of one owner. A search loads them all.</summary>
    public const int MaxPerOwner = 500;

    /// <summary>The most notes of all owners together.</summary>
    public const int MaxInAll = 200_000;

    public const string Owners = "SELECT DISTINCT owner FROM ai_note";
    public const string Erasure = "DELETE FROM ai_note WHERE owner = @p0";

    internal const string Schema = """
        CREATE TABLE IF NOT EXISTS ai_note (
          owner TEXT NOT NULL, id TEXT NOT NULL, at_ms BIGINT NOT NULL, text TEXT NOT NULL, PRIMARY KEY (owner, id));
        """;

    /// <summary>An owner's notes, newest first.</summary>
    public List<V1.Note> List(string owner) =>
        database.QueryAs<V1.Note>("SELECT id, text, at_ms FROM ai_note WHERE owner = @p0 ORDER BY at_ms DESC, id", owner);

    /// <summary>Adds a note, unless its id exists.</summary>
    /// <exception cref="CallRefusedException">AI_LIMITED.</exception>
    public void Add(string owner, V1.Note note) => database.Transact(sql =>
    {
        database.Exclude(sql, owner);
        if (sql.Number("SELECT count(*) FROM ai_note WHERE owner = @p0 AND id <> @p1", owner, note.Id) >= MaxPerOwner)
            throw ErrorReason.AiLimited.Because($"an owner has at most {MaxPerOwner} notes: forget some");
        if (sql.Number("SELECT count(*) FROM ai_note") >= MaxInAll)
            throw ErrorReason.AiLimited.Because($"this operator keeps at most {MaxInAll} notes");
        sql.Execute(
            "INSERT INTO ai_note (owner, id, at_ms, text) VALUES (@p0, @p1, @p2, @p3) ON CONFLICT DO NOTHING",
            owner,
            note.Id,
            note.AtMs,
            note.Text);
    });

    /// <summary>Deletes notes, and the finished jobs that may quote them.</summary>
    /// <param name="id">Empty for all notes of the owner.</param>
    /// <returns>How many notes were deleted.</returns>
    public int Delete(string owner, string id)
    {
        var deleted = database.Execute("DELETE FROM ai_note WHERE owner = @p0 AND (id = @p1 OR @p1 = '')", owner, id);
        if (deleted == 0) return 0;
        database.Execute("DELETE FROM ai_job WHERE owner = @p0 AND outcome IS NOT NULL", owner);
        Purge();
        return deleted;
    }

    /// <summary>Removes the last copies of deleted notes. It gives up if a reader needs them, so it is repeated on a schedule.</summary>
    public void Purge() => database.Purge();
}
