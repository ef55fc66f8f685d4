using System.Data;
using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using Vivim.Agents.Decisions;
using Vivim.Agents.Definitions;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Vivim.Social.Moderation.Review;
using Vivim.Storage.Tables;

namespace Vivim.Agents.Persistence;

/// <summary>
/// An index of the log. A row points to a decision's newest entry and holds no copy, so no decision changes unlogged.
/// </summary>
internal sealed class DecisionTable(Sql sql, LogTable log, SegmentTable segments, PrivateTable unlogged, long nowMs)
{
    public const string Schema = $"""
        CREATE TABLE IF NOT EXISTS agent_decision (
          id BIGINT PRIMARY KEY, agent TEXT NOT NULL, task TEXT NOT NULL, tool TEXT NOT NULL, target TEXT NOT NULL,
          state INTEGER NOT NULL, due_ms BIGINT NOT NULL, updated_ms BIGINT NOT NULL, rating INTEGER NOT NULL,
          sequence BIGINT NOT NULL);
        CREATE INDEX IF NOT EXISTS agent_decision_task ON agent_decision (task, agent, state, updated_ms);
        CREATE INDEX IF NOT EXISTS agent_decision_open ON agent_decision (state, due_ms) WHERE {IsOpen};
        CREATE INDEX IF NOT EXISTS agent_decision_target ON agent_decision (target, state, updated_ms) WHERE target <> '';
        CREATE INDEX IF NOT EXISTS agent_decision_rated ON agent_decision (target, sequence) WHERE rating <> 0;
        CREATE INDEX IF NOT EXISTS agent_decision_criticized ON agent_decision (agent, sequence) WHERE rating < 0;
        """;

    /// <summary>A query must repeat this text to use a partial index. 6 is <see cref="DecisionState.Done"/>.</summary>
    public const string IsOpen = "state < 6";

    private const int BatchSize = 100;

    /// <summary>Leaves out the decisions of people's delegates, which are their owners' business.</summary>
    private static readonly string IsOperators = $"length(d.agent) <= {AgentDefinition.MaxNameLength}";

    /// <summary>The decisions <c>d</c> that outlast their segments: open ones, and ratings that still guide an agent.</summary>
    public static readonly string IsInUse =
        $"{IsOpen} OR (rating <> 0 AND ({IsOperators} OR d.agent IN (SELECT id FROM agent_grant)))";

    /// <summary>The closed states but expiry, one by one, so that an index serves the column after the state too.</summary>
    private static readonly string Settled = string.Join(", ", Enum.GetValues<DecisionState>()
        .Where(state => state is >= DecisionState.Done and not DecisionState.Expired)
        .Select(state => (int)state));

    /// <summary>Gives a new decision its id and digest. The next entry of the log must be this decision's.</summary>
    public void Identify(Decision decision)
    {
        decision.Id = log.Head.Sequence + 1;
        decision.CreatedMs = nowMs;
        if (decision.Task.IsPrivate) decision.Salt = ByteString.CopyFrom(RandomNumberGenerator.GetBytes(PrivacyCore.SaltSize));
        decision.Digest = decision.ComputeDigest();
    }

    /// <summary>Logs a new or changed decision.</summary>
    /// <param name="by">The person who has caused the change, if any.</param>
    /// <param name="detail">What has changed, if not the state.</param>
    public void Save(Decision decision, string by = "", string detail = "")
    {
        if (decision.Id == 0) Identify(decision);
        decision.UpdatedMs = nowMs;
        log.Append(new()
        {
            Kind = DecisionLogKind.Decision,
            Agent = decision.Agent,
            By = by,
            Detail = detail,
            Decision = decision.Conceal(),
        });
        if (!decision.Salt.IsEmpty) unlogged.Save(decision);
        sql.Execute(
            """
            INSERT INTO agent_decision (id, agent, task, tool, target, state, due_ms, updated_ms, rating, sequence)
            VALUES (@p0, @p1, @p2, @p3, @p4, @p5, @p6, @p7, @p8, @p9)
            ON CONFLICT (id) DO UPDATE SET state = @p5, due_ms = @p6, updated_ms = @p7, rating = @p8, sequence = @p9
            """,
            decision.Id, decision.Agent, decision.Task.Id, decision.Call?.Tool ?? "", HashTarget(decision),
            (int)decision.State, decision.DueMs, nowMs, LearningCore.Score(decision.Feedback), log.Head.Sequence);
    }

    public Decision? Find(long id) => Select("id = @p0", id).FirstOrDefault();

    /// <exception cref="CallRefusedException">DECISION_UNKNOWN.</exception>
    public Decision Require(long id) => Find(id)
        ?? throw ErrorReason.DecisionUnknown.Because(id > 0 && id <= segments.FindDeletedEnd()
            ? $"entry {id} of the log is deleted, because it was older than decision-log.keep"
            : $"there is no decision {id}; see: vivim agents log");

    /// <summary>Forgets the decisions whose entries are all deleted.</summary>
    public void DeleteThrough(long sequence)
    {
        sql.Execute(
            """
            DELETE FROM agent_decision WHERE id <= @p0 AND sequence <= @p0
              AND NOT EXISTS (SELECT 1 FROM agent_log l WHERE l.sequence = agent_decision.sequence)
            """,
            sequence);
        sql.Execute(
            """
            DELETE FROM agent_request WHERE decision <= @p0
              AND NOT EXISTS (SELECT 1 FROM agent_decision d WHERE d.id = agent_request.decision)
            """,
            sequence);
    }

    /// <summary>Lists decisions, newest first.</summary>
    public List<Decision> List(ListDecisionsRequest filter, int limit)
    {
        List<string> conditions = [];
        if (filter.Before != 0) conditions.Add("id < @p0");
        conditions.Add(filter.Agent.Length > 0 ? "d.agent = @p1" : IsOperators);
        if (filter.Open) conditions.Add($"id IN (SELECT id FROM agent_decision WHERE {IsOpen})");
        if (filter.Closed) conditions.Add($"NOT ({IsOpen})");
        if (filter.SkipNoAction) conditions.Add($"state <> {(int)DecisionState.NoAction}");
        if (filter.Rated) conditions.Add("id IN (SELECT id FROM agent_decision WHERE rating <> 0)");
        return Select($"{string.Join(" AND ", conditions)} ORDER BY id DESC LIMIT {limit}", filter.Before, filter.Agent);
    }

    /// <summary>Reads a stamp that changes whenever a decision begins or ceases to await an approval.</summary>
    public WaitingStamp ReadWaitingStamp() => sql.QueryAs<WaitingStamp>(
        $"""
        SELECT count(*) AS decisions, coalesce(max(sequence), 0) AS sequence FROM agent_decision
        WHERE {IsOpen} AND state = @p0
        """,
        (int)DecisionState.AwaitingApproval)[0];

    /// <summary>Lists the ids of the decisions that await an approval, without reading the log.</summary>
    public List<long> ListWaitingIds() => sql.Query(
        $"SELECT id FROM agent_decision d WHERE {IsOpen} AND state = @p0 AND {IsOperators}",
        row => row.GetInt64("id"),
        (int)DecisionState.AwaitingApproval);

    /// <summary>Lists an agent's open decisions.</summary>
    public List<Decision> ListOpen(string agent) => Select($"{IsOpen} AND d.agent = @p0", agent);

    /// <summary>Finds an agent's newest decision of a task.</summary>
    /// <param name="before">Only lower ids count.</param>
    public Decision? FindLatest(string agent, string task, long before = long.MaxValue) => Select(
        "id = (SELECT max(id) FROM agent_decision WHERE task = @p0 AND agent = @p1 AND id < @p2)",
        task, agent, before).FirstOrDefault();

    public Decision? FindOldestOpen() =>
        Select($"id IN (SELECT id FROM agent_decision WHERE {IsOpen}) ORDER BY id LIMIT 1").FirstOrDefault();

    /// <summary>Lists all decisions in an open state, oldest first.</summary>
    public List<Decision> ListInState(DecisionState state) =>
        Select($"{IsOpen} AND state = @p0 ORDER BY due_ms, id", (int)state);

    /// <summary>Lists the first decisions whose time in an open state has run out.</summary>
    public List<Decision> ListOverdue(DecisionState state) =>
        Select($"{IsOpen} AND state = @p0 AND due_ms <= @p1 ORDER BY due_ms LIMIT {BatchSize}", (int)state, nowMs);

    /// <summary>Lists an agent's decisions that are started, or scheduled for now.</summary>
    public List<Decision> ListRunnable(string agent) => Select(
        $"{IsOpen} AND state IN (@p0, @p1) AND (state = @p0 OR due_ms <= @p2) AND d.agent = @p3 ORDER BY due_ms, id",
        (int)DecisionState.Started, (int)DecisionState.Scheduled, nowMs, agent);

    /// <summary>
    /// Lists an agent's questions to a person that follow a failed beginning, the longest unchanged first.
    /// </summary>
    public List<Decision> ListHandedOver(string agent, int limit) => Select(
        $"""
        {IsOpen} AND state = @p0 AND d.agent = @p1 AND EXISTS (
          SELECT 1 FROM agent_decision f WHERE f.task = d.task AND f.agent = d.agent AND f.state = @p2 AND f.tool = @p3
            AND f.sequence + 1 = d.id)
        ORDER BY updated_ms LIMIT {limit}
        """,
        (int)DecisionState.AwaitingApproval, agent, (int)DecisionState.Failed, DecisionCore.BeginTask);

    /// <summary>Lists the agents for which <see cref="ListRunnable"/> has something.</summary>
    public List<string> ListBusyAgents() => sql.Query(
        $"SELECT DISTINCT agent FROM agent_decision WHERE {IsOpen} AND state IN (@p0, @p1) AND (state = @p0 OR due_ms <= @p2)",
        row => row.GetString(0),
        (int)DecisionState.Started, (int)DecisionState.Scheduled, nowMs);

    /// <summary>Lists other agents' decisions on the same target that are open, or done and still binding.</summary>
    public List<Decision> ListRelated(Decision decision)
    {
        const string Related = "target <> '' AND target = @p0 AND d.agent <> @p1";
        object[] values = [HashTarget(decision), decision.Agent, (int)DecisionState.Done, nowMs - MediationCore.BindingMs];
        return
        [
            .. Select($"{Related} AND state < @p2", values),
            .. Select($"{Related} AND state = @p2 AND updated_ms > @p3 ORDER BY updated_ms DESC LIMIT {BatchSize}", values),
        ];
    }

    /// <summary>Lists the decisions with a call that some tasks have had within a time, oldest first.</summary>
    public List<Decision> ListActs(IEnumerable<string> tasks, long fromMs, long untilMs) =>
    [
        .. tasks
            .SelectMany(task => Select(
                $"task = @p0 AND tool <> '' AND updated_ms >= @p1 ORDER BY id LIMIT {BatchSize}", task, fromMs))
            .Where(decision => decision.CreatedMs <= untilMs)
            .OrderBy(decision => decision.Id),
    ];

    /// <summary>Lists the newest calls of a tool that await approval, and have changed since a time.</summary>
    public List<Decision> ListProposed(string tool, long fromMs) => Select(
        $"{IsOpen} AND state = @p0 AND tool = @p1 AND updated_ms >= @p2 ORDER BY due_ms DESC LIMIT {BatchSize}",
        (int)DecisionState.AwaitingApproval, tool, fromMs);

    /// <summary>Lists an agent's decisions on a target, oldest first.</summary>
    public List<Decision> ListOnTarget(string agent, string target) =>
        Select("target <> '' AND target = @p0 AND d.agent = @p1 ORDER BY id", Hash(target), agent);

    /// <summary>Finds the last rated decision of the same agent, tool and target, if its rating is bad.</summary>
    public Decision? FindObjection(Decision decision) => Select(
        "rating <> 0 AND target = @p0 AND d.agent = @p1 AND tool = @p2 ORDER BY d.sequence DESC LIMIT 1",
        HashTarget(decision), decision.Agent, decision.Call.Tool).Find(rated => !rated.Feedback.Good);

    /// <summary>Returns the last entry of the log that has changed a rated decision, or 0.</summary>
    public long FindLastRating() => sql.Number("SELECT coalesce(max(sequence), 0) FROM agent_decision WHERE rating <> 0");

    /// <summary>Lists an agent's decisions that were last rated bad.</summary>
    public List<Decision> ListCriticized(string agent, int limit) =>
        Select($"rating < 0 AND d.agent = @p0 ORDER BY d.sequence DESC LIMIT {limit}", agent);

    /// <summary>Whether a task has an open decision, or an unexpired one that it must not repeat yet.</summary>
    public bool IsDecided(string agent, AgentTask task) => sql.Query(
        $"""
        SELECT 1 FROM agent_decision WHERE task = @p0 AND agent = @p1 AND state IN ({Settled}) AND updated_ms > @p2
        UNION ALL SELECT 1 FROM agent_decision WHERE task = @p0 AND agent = @p1 AND {IsOpen} LIMIT 1
        """,
        _ => true,
        task.Id, agent, task.RepeatAfterMs == 0 ? 0 : nowMs - task.RepeatAfterMs).Count > 0;

    /// <summary>Counts the decisions that wait for an operator, by agent.</summary>
    public Dictionary<string, long> CountWaiting() => sql.Query(
        $"""
        SELECT agent, count(*) AS waiting FROM agent_decision d WHERE {IsOpen} AND state IN (@p0, @p1) AND {IsOperators}
        GROUP BY agent
        """,
        row => KeyValuePair.Create(row.GetString("agent"), row.GetInt64("waiting")),
        (int)DecisionState.AwaitingApproval, (int)DecisionState.InDoubt).ToDictionary();

    /// <summary>A target can be longer than PostgreSQL's index entries. A private one could be guessed from its hash.</summary>
    private static string HashTarget(Decision decision) => decision switch
    {
        { Call: null, Target.Length: 0 } => "",
        { Task.IsPrivate: true } => Hash(decision.Task.Id),
        _ => Hash(decision.Target),
    };

    private static string Hash(string target) => Hash256.Of(Encoding.UTF8.GetBytes(target)).ToString();

    private List<Decision> Select(string condition, params object[] values)
    {
        var rows = sql.Query(
            $"SELECT d.sequence, entry FROM agent_decision d LEFT JOIN agent_log l ON l.sequence = d.sequence WHERE {condition}",
            row => new StoredEntry(row.GetInt64("sequence"), row["entry"] as byte[] ?? []),
            values);
        return
        [
            .. rows.Select(row => row.Bytes.Length > 0 ? row : segments.FindEntry(row.Sequence))
                .OfType<StoredEntry>()
                .Select(stored => unlogged.Reveal(DecisionLogEntry.Parser.ParseFrom(stored.Bytes).Decision)),
        ];
    }
}
