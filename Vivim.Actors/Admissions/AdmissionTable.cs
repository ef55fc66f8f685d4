using System.Data;
using Vivim.Actors.Stores;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Vivim.Storage.Schemas;
using Vivim.Storage.Tables;

namespace Vivim.Actors.Admissions;

/// <summary>The browser keys that a cluster's operators have admitted.</summary>
public sealed class AdmissionTable(SqlDatabase database)
{
    /// <summary>The most admissions at a time. Each node keeps them all in memory.</summary>
    public const int MaxCount = 1_000;

    /// <summary>The table, for SQLite and PostgreSQL. Rights are the numbers of OperatorRight, between commas.</summary>
    public static readonly Schema Schema = new(new Migration(1, """
        CREATE TABLE IF NOT EXISTS admission (
          code TEXT PRIMARY KEY, name TEXT NOT NULL, rights TEXT NOT NULL, expires_at_ms BIGINT NOT NULL,
          admitted_by TEXT NOT NULL);
        """));

    /// <summary>Where the table lies. No backup holds it.</summary>
    public static readonly PartTables Tables = new("admissions", Schema, mainTable: "admission", exported: [])
    {
        Bound = "1,000 browsers",
        LastResort = "admit the operators' browsers again",
    };

    /// <summary>Lists the admissions that have not expired, the next to expire first.</summary>
    public List<Admission> List(long nowMs) => database.Query(
        """
        SELECT code, name, rights, expires_at_ms, admitted_by FROM admission
        WHERE expires_at_ms > @p0 ORDER BY expires_at_ms, code
        """,
        row => new Admission
        {
            Code = row.GetString("code"),
            Name = row.GetString("name"),
            Rights = { row.GetString("rights").Split(',').Select(Enum.Parse<OperatorRight>) },
            ExpiresAtMs = row.GetInt64("expires_at_ms"),
            AdmittedBy = row.GetString("admitted_by"),
        },
        nowMs);

    /// <summary>Adds or replaces an admission, and deletes the expired ones.</summary>
    /// <exception cref="CallRefusedException">ADMISSIONS_LIMITED.</exception>
    public void Put(Admission admission, long nowMs) => database.Transact(sql =>
    {
        database.Exclude(sql, "admissions");
        sql.Execute("DELETE FROM admission WHERE code = @p0 OR expires_at_ms <= @p1", admission.Code, nowMs);
        if (sql.Number("SELECT count(*) FROM admission") >= MaxCount)
        {
            throw ErrorReason.AdmissionsLimited.Because(
                $"a cluster has at most {MaxCount} admissions: revoke one", ErrorMetadata.OfLimit(MaxCount, "admissions"));
        }

        var rights = string.Join(',', admission.Rights.Select(right => (int)right));
        sql.Execute(
            "INSERT INTO admission (code, name, rights, expires_at_ms, admitted_by) VALUES (@p0, @p1, @p2, @p3, @p4)",
            admission.Code, admission.Name, rights, admission.ExpiresAtMs, admission.AdmittedBy);
    });

    /// <summary>Deletes an admission.</summary>
    /// <returns>False if there was none.</returns>
    public bool Delete(string code) => database.Execute("DELETE FROM admission WHERE code = @p0", code) > 0;
}
