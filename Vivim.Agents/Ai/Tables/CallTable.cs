using System.Data;
using System.Data.Common;
using Google.Protobuf;
using Vivim.Storage.Tables;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Tables;

/// <summary>The log of AI calls. A row holds the whole entry, and beside it the values that queries select and sum.</summary>
internal sealed class CallTable(SqlDatabase database)
{
    /// <summary>The most rows of a report or a list.</summary>
    public const int MaxRows = 1_000;

    internal const string Schema = """
        CREATE TABLE IF NOT EXISTS ai_call (
          key_name TEXT NOT NULL, at_ms BIGINT NOT NULL, id TEXT NOT NULL, is_provider_key INTEGER NOT NULL, virtual_key TEXT NOT NULL,
          worker TEXT NOT NULL, agent TEXT NOT NULL, model TEXT NOT NULL, due_at_ms BIGINT NOT NULL, is_in_doubt INTEGER NOT NULL,
          input_tokens BIGINT NOT NULL, cached_tokens BIGINT NOT NULL, output_tokens BIGINT NOT NULL, cost_micros BIGINT NOT NULL,
          reserved_micros BIGINT NOT NULL, entry BYTEA NOT NULL, PRIMARY KEY (key_name, at_ms, id));
        CREATE INDEX IF NOT EXISTS ai_call_open ON ai_call (key_name) WHERE due_at_ms > 0;
        """;

    private const long DayMs = 86_400_000;

    private const string Upsert = """
        INSERT INTO ai_call (
          key_name, at_ms, id, is_provider_key, virtual_key, worker, agent, model, due_at_ms, is_in_doubt, input_tokens,
          cached_tokens, output_tokens, cost_micros, reserved_micros, entry)
        VALUES (@p0, @p1, @p2, @p3, @p4, @p5, @p6, @p7, @p8, @p9, @p10, @p11, @p12, @p13, @p14, @p15)
        ON CONFLICT (key_name, at_ms, id) DO UPDATE SET due_at_ms = @p8, is_in_doubt = @p9, input_tokens = @p10, cached_tokens = @p11,
          output_tokens = @p12, cost_micros = @p13, reserved_micros = @p14, entry = @p15
        """;

    /// <summary>Names the keys one by one, so that the primary key serves the period.</summary>
    private const string Selected = """
        FROM ai_call WHERE key_name IN (SELECT name FROM ai_key WHERE name = @p0 OR @p0 = '') AND at_ms >= @p1 AND at_ms < @p2
          AND (is_provider_key = 1 OR @p0 <> '')
        """;

    private static readonly string Sums = $"""
        count(*) AS calls, {Sum("is_in_doubt")} AS calls_in_doubt, {Sum("input_tokens")} AS input_tokens,
        {Sum("cached_tokens")} AS cached_tokens, {Sum("output_tokens")} AS output_tokens,
        {Sum("cost_micros")} AS cost_micros, {Sum("reserved_micros")} AS reserved_micros
        """;

    /// <summary>The calls of a key that are started or in doubt.</summary>
    public List<V1.AiCall> Open(string key) =>
        database.Query("SELECT entry FROM ai_call WHERE due_at_ms > 0 AND key_name = @p0", Read, key);

    /// <summary>The provider key's entry of an open call, or null.</summary>
    public V1.AiCall? FindOpen(string id) =>
        database.Query("SELECT entry FROM ai_call WHERE due_at_ms > 0 AND id = @p0 ORDER BY is_provider_key DESC", Read, id)
            .FirstOrDefault();

    /// <summary>For each key with open calls: when the first is due, and how many calls of a provider key are in doubt.</summary>
    public List<(string Key, long DueAtMs, long InDoubt)> OpenByKey() => database.Query(
        """
        SELECT key_name, min(due_at_ms) AS due_ms, sum(is_in_doubt * is_provider_key) AS in_doubt FROM ai_call
        WHERE due_at_ms > 0 GROUP BY key_name
        """,
        row => (row.GetString("key_name"), row.GetInt64("due_ms"), row.GetInt64("in_doubt")));

    /// <summary>Lists entries, newest first.</summary>
    public List<V1.AiCall> List(V1.AiCallFilter filter, bool onlyInDoubt, int limit) => database.Query(
        $"SELECT entry {Selected} {(onlyInDoubt ? "AND due_at_ms > 0 AND is_in_doubt = 1" : "")} ORDER BY at_ms DESC, id DESC LIMIT @p3",
        Read,
        [.. ValuesOf(filter), limit]);

    /// <summary>Reads a key's next entries, oldest first, each with the cost that <see cref="Report"/> sums.</summary>
    public List<V1.AiCall> ReadAfter(string key, V1.AiCall last) => database.Query(
        $"""
        SELECT entry, cost_micros FROM ai_call WHERE key_name = @p0 AND (at_ms, id) > (@p1, @p2) AND is_provider_key = 1
        ORDER BY at_ms, id LIMIT {MaxRows}
        """,
        row => new V1.AiCall(Read(row)) { CostMicros = row.GetInt64("cost_micros") },
        key, last.AtMs, last.Id);

    /// <summary>Sums entries. One statement reads the total and the rows, so both come from the same moment.</summary>
    public V1.CostReport Report(V1.AiCallFilter filter, V1.CostGroup group)
    {
        var column = group switch
        {
            V1.CostGroup.VirtualKey => "virtual_key",
            V1.CostGroup.Worker => "worker",
            V1.CostGroup.Agent => "agent",
            V1.CostGroup.Model => "model",
            V1.CostGroup.Day => $"CAST(at_ms / {DayMs} AS TEXT)",
            _ => "key_name",
        };
        var rows = database.QueryAs<V1.CostRow>(
            $"""
            SELECT 0 AS is_group, '' AS name, {Sums} {Selected}
            UNION ALL SELECT 1, {column}, {Sums} {Selected} GROUP BY {column}
            ORDER BY is_group, name LIMIT {MaxRows + 1}
            """,
            ValuesOf(filter));
        if (group == V1.CostGroup.Day)
            rows[1..].ForEach(row => row.Name = $"{DateTimeOffset.FromUnixTimeMilliseconds(long.Parse(row.Name) * DayMs):yyyy-MM-dd}");
        return new V1.CostReport { Total = rows[0], Rows = { rows[1..] } };
    }

    /// <summary>Deletes at most <see cref="MaxRows"/> closed calls that began before a time.</summary>
    /// <returns>How many were deleted.</returns>
    public int DeleteBefore(long beforeMs) => database.Execute(
        $"""
        DELETE FROM ai_call WHERE (key_name, at_ms, id) IN (SELECT key_name, at_ms, id FROM ai_call
          WHERE key_name IN (SELECT name FROM ai_key) AND at_ms < @p0 AND due_at_ms = 0 LIMIT {MaxRows})
        """,
        beforeMs);

    internal static void Write(Sql sql, string key, IReadOnlyList<V1.AiCall> calls) => sql.ExecuteEach(Upsert, calls.Select(
        object[] (call) =>
        [
            key, call.AtMs, call.Id, call.ProviderKey == key ? 1 : 0, call.VirtualKey, call.Worker, call.Agent, call.Model, call.DueAtMs,
            call.Phase == V1.AiCallPhase.InDoubt ? 1 : 0, call.Usage?.InputTokens ?? 0, call.Usage?.CachedTokens ?? 0,
            call.Usage?.OutputTokens ?? 0, call.CostMicros, call.DueAtMs > 0 ? call.ReservedMicros : 0, call.ToByteArray(),
        ]));

    private static object[] ValuesOf(V1.AiCallFilter filter) =>
        [filter.Key, filter.SinceMs, filter.UntilMs == 0 ? long.MaxValue : filter.UntilMs];

    private static string Sum(string column) => $"CAST(coalesce(sum({column}), 0) AS BIGINT)";

    private static V1.AiCall Read(DbDataReader row) => V1.AiCall.Parser.ParseFrom((byte[])row["entry"]);
}
