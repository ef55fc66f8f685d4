using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Social.Residents;

/// <summary>Present and removed residents, by DID. So a new key or device changes nothing here.</summary>
internal static class ResidentTable
{
    public const string Schema = """
        CREATE TABLE IF NOT EXISTS resident (
          person TEXT PRIMARY KEY, state BIGINT NOT NULL, since_ms BIGINT NOT NULL, invitation TEXT NOT NULL,
          reason TEXT NOT NULL);
        """;

    public const string Erasure = "DELETE FROM resident WHERE person = @p0";

    private const string Select = "SELECT person, state, since_ms, invitation, reason FROM resident";

    /// <summary>Reads a residence, which has no state if the person has never lived here.</summary>
    public static Residence Read(Sql sql, string person) =>
        sql.QueryAs<Residence>($"{Select} WHERE person = @p0", person).SingleOrDefault() ?? new Residence { Person = person };

    public static List<Residence> List(Sql sql, string after, int limit) =>
        sql.QueryAs<Residence>($"{Select} WHERE person > @p0 ORDER BY person LIMIT @p1", after, limit);

    public static List<string> ListPersons(Sql sql) => sql.Query("SELECT person FROM resident", row => row.GetString(0));

    public static List<string> ListInvited(Sql sql, int limit) => sql.Query(
        "SELECT person FROM resident WHERE state = @p0 AND invitation <> '' ORDER BY since_ms, person LIMIT @p1",
        row => row.GetString(0),
        (long)ResidenceState.Resident, limit);

    public static long CountPresent(Sql sql) =>
        sql.Number("SELECT count(*) FROM resident WHERE state = @p0", (long)ResidenceState.Resident);

    public static void Write(Sql sql, Residence residence) => sql.Execute(
        """
        INSERT INTO resident (person, state, since_ms, invitation, reason) VALUES (@p0, @p1, @p2, @p3, @p4)
        ON CONFLICT (person)
        DO UPDATE SET state = excluded.state, since_ms = excluded.since_ms, reason = excluded.reason
        """,
        residence.Person, (long)residence.State, residence.SinceMs, residence.Invitation, residence.Reason);

    /// <summary>Makes residents of those who have no row.</summary>
    public static int AddMissing(Sql sql, IEnumerable<string> persons, long nowMs) => sql.ExecuteEach(
        """
        INSERT INTO resident (person, state, since_ms, invitation, reason) VALUES (@p0, @p1, @p2, '', '')
        ON CONFLICT DO NOTHING
        """,
        persons.Select(object[] (person) => [person, (long)ResidenceState.Resident, nowMs]));
}
