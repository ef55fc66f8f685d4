using Vivim.Storage.Tables;

namespace Vivim.Agents.Persistence;

/// <summary>The agents' tables, for the length of one read or write.</summary>
internal sealed class AgentTables(Sql sql, TimeProvider clock)
{
    /// <summary>The time of all that this write logs.</summary>
    public long NowMs { get; } = clock.GetUtcNow().ToUnixTimeMilliseconds();

    public LogTable Log => field ??= new(sql, Segments, NowMs);

    public SegmentTable Segments => field ??= new(sql);

    public DecisionTable Decisions => new(sql, Log, Segments, Private, NowMs);

    public PrivateTable Private => new(sql, NowMs);

    public CursorTable Cursors => new(sql);

    public AgentTable Agents => new(sql, Log, NowMs);

    public AgentKeyTable Keys => new(sql);

    public AssignmentTable Assignments => new(sql, Log);

    public AnchorTable Anchors => new(sql);

    public AgentRestoreTable Restores => new(sql);

    public GrantTable Grants => new(sql, this);

    public RequestTable Requests => new(sql);

    public TransactionTable Transactions => new(sql, NowMs);

    public TurnTable Turns => new(sql, NowMs);

    public IncidentTable Incidents => new(sql, NowMs);

    public TranscriptTable Transcripts => new(sql);
}
