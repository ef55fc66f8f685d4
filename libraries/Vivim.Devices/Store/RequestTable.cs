using System.Data;
using Vivim.Storage.Tables;

namespace Vivim.Devices.Store;

/// <summary>Somebody's request for an entry of this person.</summary>
/// <param name="Key">The did:key that has signed the request, and that gets the answer.</param>
/// <param name="Conversation">As this device names it.</param>
internal sealed record ResendRequest(string Person, string Key, string Conversation, ulong Sequence);

/// <summary>The requests that this device has not answered. The event may still come from the archive.</summary>
internal static class RequestTable
{
    /// <summary>The most open requests of one person. A requester asks for as many in a day.</summary>
    public const int MaxPerPerson = 1_000;

    internal const string Schema = """
        CREATE TABLE resend_request (
          person TEXT NOT NULL, key TEXT NOT NULL, conversation TEXT NOT NULL, sequence INTEGER NOT NULL,
          received_ms INTEGER NOT NULL, PRIMARY KEY (person, key, conversation, sequence)) WITHOUT ROWID;
        """;

    /// <summary>Adds a request. Beyond the limit, the person's oldest ones go.</summary>
    public static void Add(Sql sql, string person, IEnumerable<ResendRequest> requests, long nowMs)
    {
        sql.ExecuteEach(
            """
            INSERT OR REPLACE INTO resend_request (person, key, conversation, sequence, received_ms)
            VALUES (@p0, @p1, @p2, @p3, @p4)
            """,
            requests.Select(object[] (request) => [.. ToValues(request), nowMs]));
        sql.Execute(
            $"""
            DELETE FROM resend_request WHERE person = @p0 AND (key, conversation, sequence) IN
              (SELECT key, conversation, sequence FROM resend_request WHERE person = @p0
               ORDER BY received_ms DESC, sequence DESC LIMIT -1 OFFSET {MaxPerPerson})
            """,
            person);
    }

    /// <summary>Lists all, newest entry first.</summary>
    public static List<ResendRequest> List(Sql sql) => sql.Query(
        "SELECT person, key, conversation, sequence FROM resend_request ORDER BY sequence DESC",
        row => new ResendRequest(
            row.GetString("person"),
            row.GetString("key"),
            row.GetString("conversation"),
            (ulong)row.GetInt64("sequence")));

    public static void Remove(Sql sql, IEnumerable<ResendRequest> requests) => sql.ExecuteEach(
        "DELETE FROM resend_request WHERE person = @p0 AND key = @p1 AND conversation = @p2 AND sequence = @p3",
        requests.Select(ToValues));

    public static void RemoveBefore(Sql sql, long receivedMs) =>
        sql.Execute("DELETE FROM resend_request WHERE received_ms < @p0", receivedMs);

    private static object[] ToValues(ResendRequest request) =>
        [request.Person, request.Key, request.Conversation, (long)request.Sequence];
}
