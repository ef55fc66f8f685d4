using System.Data;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Storage.Tables;

namespace Vivim.Storage.Content;

/// <summary>What one owner may claim.</summary>
/// <param name="Bytes">The sum of the sizes of the owner's claims.</param>
/// <param name="Claims">The number of the owner's claims.</param>
public sealed record Quota(long Bytes, long Claims)
{
    /// <summary>An operator's quota.</summary>
    public static readonly Quota Unlimited = new(long.MaxValue, long.MaxValue);
}

/// <summary>
/// Everything that counts against an owner's quota, for the whole cluster. A claim is a pin or a reservation.
/// A pin is named by its CID and lasts until it is removed. A reservation expires.
/// </summary>
public sealed class ClaimTable(SqlDatabase database, TimeProvider clock)
{
    /// <summary>The reason of the pin of a file that has come with a message.</summary>
    public const string ReceivedReason = "received attachment";

    internal const string Schema = """
        CREATE TABLE IF NOT EXISTS claim (
          owner TEXT NOT NULL, name TEXT NOT NULL, size BIGINT NOT NULL, reason TEXT NOT NULL, expires_at_ms BIGINT,
          PRIMARY KEY (owner, name));
        CREATE INDEX IF NOT EXISTS pin_by_name ON claim (name, owner) WHERE expires_at_ms IS NULL;
        CREATE TABLE IF NOT EXISTS claim_table (one BIGINT PRIMARY KEY, id TEXT NOT NULL);
        """;

    private const string IsPin = "expires_at_ms IS NULL";
    private const string IsForPost =
        $"owner = @p0 AND name = @p1 AND reason IN ('{PostFiles.PinReason}', '{PostFiles.ProfilePinReason}')";

    private const string Totals = "SELECT CAST(coalesce(sum(size), 0) AS BIGINT) AS bytes, count(*) AS claims FROM claim";
    private const string Pins = $"SELECT owner, name, size, reason FROM claim WHERE {IsPin}";

    private readonly QuotaAllowances allowances = new(clock);

    private long Now => clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>A random id that the table gets at its first use. A restored copy of the table keeps it.</summary>
    public string Id()
    {
        database.Execute("INSERT INTO claim_table (one, id) VALUES (1, @p0) ON CONFLICT DO NOTHING", $"{Guid.NewGuid():n}");
        return database.Query("SELECT id FROM claim_table", row => row.GetString(0))[0];
    }

    /// <summary>
    /// Adds a pin or replaces its reason. That of a post or a profile replaces no lasting one, since the node ends such pins.
    /// </summary>
    /// <param name="reservation">The name of a reservation that the pin replaces, or null.</param>
    /// <exception cref="CallRefusedException">STORAGE_QUOTA_EXCEEDED.</exception>
    public void Add(Pin pin, Quota quota, string? reservation = null) =>
        database.Transact(sql => Add(sql, pin, quota, reservation));

    /// <summary>As <see cref="Add(Pin, Quota, string?)"/>, within a transaction of the claims' database.</summary>
    /// <returns>False if the owner had a pin of the file already.</returns>
    public bool Add(Sql sql, Pin pin, Quota quota, string? reservation = null)
    {
        var name = pin.Cid.ToString();
        var earlier = sql.Query($"{Pins} AND owner = @p0 AND name = @p1", row => row.GetString("reason"), pin.Owner, name)
            .SingleOrDefault();
        var isKept = PostFiles.IsPublishing(pin.Reason) && earlier is not (null or ReceivedReason or PostFiles.PinReason);
        Claim(sql, pin.Owner, name, pin.Size, quota, reservation, isKept ? earlier! : pin.Reason, DBNull.Value);
        if (reservation is not null) sql.Execute("DELETE FROM claim WHERE owner = @p0 AND name = @p1", pin.Owner, reservation);
        return earlier is null;
    }

    /// <summary>
    /// Pins a file that others have sent, unless the owner has a pin of it. They must not use up the owner's quota.
    /// </summary>
    /// <exception cref="CallRefusedException">STORAGE_QUOTA_EXCEEDED: more than half of it would be in use.</exception>
    public void AddReceived(Pin pin, Quota quota) => database.Transact(sql =>
    {
        var name = pin.Cid.ToString();
        database.Exclude(sql, pin.Owner);
        if (sql.Query($"{Pins} AND owner = @p0 AND name = @p1", _ => true, pin.Owner, name).Count > 0) return;
        Claim(sql, pin.Owner, name, pin.Size, new Quota(quota.Bytes / 2, quota.Claims / 2), null, ReceivedReason, DBNull.Value);
    });

    /// <summary>Removes a pin as <see cref="Remove"/> does, but only if <see cref="AddReceived"/> has made it.</summary>
    public bool RemoveReceived(string owner, Cid cid, TimeSpan grace) => database.Execute(
        $"UPDATE claim SET expires_at_ms = @p2 WHERE owner = @p0 AND name = @p1 AND reason = @p3 AND {IsPin}",
        [owner, cid.ToString(), Now + (long)grace.TotalMilliseconds, ReceivedReason]) > 0;

    /// <summary>Adds a reservation or renews it.</summary>
    /// <exception cref="CallRefusedException">STORAGE_QUOTA_EXCEEDED.</exception>
    public void Reserve(string owner, string name, long size, long expiresAtMs, Quota quota) =>
        database.Transact(sql => Claim(sql, owner, name, size, quota, null, "", expiresAtMs));

    /// <summary>Deletes a reservation.</summary>
    public void Release(string owner, string name) => database.Execute("DELETE FROM claim WHERE owner = @p0 AND name = @p1", owner, name);

    /// <summary>Turns a pin into a reservation. Otherwise, uploading and unpinning in a loop would fill the disks with orphans.</summary>
    /// <returns>False if there was no such pin.</returns>
    public bool Remove(string owner, Cid cid, TimeSpan grace) => database.Execute(
        $"UPDATE claim SET expires_at_ms = @p2 WHERE owner = @p0 AND name = @p1 AND {IsPin}",
        owner,
        cid.ToString(),
        Now + (long)grace.TotalMilliseconds) > 0;

    /// <summary>Removes a pin as <see cref="Remove"/> does, but only if it was made for a post or a profile.</summary>
    public void RemoveForPost(string owner, Cid cid, TimeSpan grace) => database.Execute(
        $"UPDATE claim SET expires_at_ms = @p2 WHERE {IsForPost} AND {IsPin}", owner, $"{cid}", Now + (long)grace.TotalMilliseconds);

    /// <summary>Takes <see cref="RemoveForPost"/> back. The reservation has counted against the quota all along.</summary>
    public void RestoreForPost(string owner, Cid cid) =>
        database.Execute($"UPDATE claim SET expires_at_ms = NULL WHERE {IsForPost} AND expires_at_ms > @p2", owner, $"{cid}", Now);

    /// <summary>Deletes the reservations that have expired.</summary>
    /// <returns>Their number.</returns>
    public int DropExpired() => database.Execute("DELETE FROM claim WHERE expires_at_ms <= @p0", Now);

    /// <summary>The bytes that count against an owner's quota.</summary>
    public long UsedBytes(string owner) =>
        database.Query(
            $"{Totals} WHERE owner = @p0 AND ({IsPin} OR expires_at_ms > @p1)",
            row => row.GetInt64("bytes"),
            owner,
            Now)[0];

    /// <summary>The number of pins of all owners, and the sum of their sizes in bytes.</summary>
    public (long Pins, long Bytes) Total() =>
        database.Query($"{Totals} WHERE {IsPin}", row => (row.GetInt64("claims"), row.GetInt64("bytes")))[0];

    /// <summary>The bytes of all claimed files, each once, and of open uploads. A download stores nothing.</summary>
    public long SumStoredBytes() => database.Query(
        $"""
        SELECT CAST(coalesce(sum(size), 0) AS BIGINT) FROM (
          SELECT max(size) AS size FROM claim WHERE ({IsPin} OR expires_at_ms > @p0) AND name NOT LIKE 'download %'
          GROUP BY name) AS claimed
        """,
        row => row.GetInt64(0),
        Now)[0];

    /// <summary>Lists everybody who has a pin.</summary>
    public List<string> ListOwners() =>
        database.Query($"SELECT DISTINCT owner FROM claim WHERE {IsPin}", row => row.GetString(0));

    /// <summary>Deletes an owner's pins, and returns their number.</summary>
    public int RemoveOwner(string owner) => database.Execute($"DELETE FROM claim WHERE owner = @p0 AND {IsPin}", owner);

    /// <summary>
    /// Turns all pins of a deleted account into reservations. So each node of a cluster still finds the files, to erase its copies.
    /// </summary>
    /// <returns>The files of the owner's former pins.</returns>
    public List<Cid> RetireOwner(string owner, TimeSpan grace)
    {
        database.Execute(
            "UPDATE claim SET reason = '', expires_at_ms = coalesce(expires_at_ms, @p1) WHERE owner = @p0",
            owner,
            Now + (long)grace.TotalMilliseconds);
        var names = database.Query("SELECT name FROM claim WHERE owner = @p0", row => row.GetString(0), owner);
        return [.. names.Where(name => Cid.TryParse(name, out _)).Select(Cid.Parse)];
    }

    /// <summary>Lists some of the owners who have pinned a file.</summary>
    public List<string> ListOwners(Cid cid, int limit) =>
        Read($"{Pins} AND name = @p0 ORDER BY owner LIMIT @p1", cid.ToString(), limit).ConvertAll(pin => pin.Owner);

    /// <summary>Deletes all pins of files whose bytes are erased.</summary>
    public void DeletePins(IEnumerable<Cid> files) => database.Transact(sql =>
        sql.ExecuteEach($"DELETE FROM claim WHERE {IsPin} AND name = @p0", files.Select(file => new object[] { $"{file}" })));

    /// <summary>An owner's pin of a file, or null.</summary>
    public Pin? Find(string owner, Cid cid) => Read($"{Pins} AND owner = @p0 AND name = @p1", owner, cid.ToString()).SingleOrDefault();

    /// <summary>The bytes of a file that anybody has pinned, or null if nobody has.</summary>
    public long? WantedSize(Cid cid) => Read($"{Pins} AND name = @p0 LIMIT 1", cid.ToString()) is [var pin] ? pin.Size : null;

    /// <summary>Lists pins in the order of CID and owner.</summary>
    /// <param name="owner">Null for all owners.</param>
    /// <param name="after">The last pin of the previous page, or null.</param>
    public List<Pin> List(string? owner, (Cid Cid, string Owner)? after, int limit) => Read(
        $"{Pins} AND (name, owner) > (@p0, @p1) {(owner is null ? "" : "AND owner = @p3")} ORDER BY name, owner LIMIT @p2",
        after?.Cid.ToString() ?? "",
        after?.Owner ?? "",
        limit,
        owner ?? "");

    /// <summary>Lists the files that have a pin, each once, with their sizes in bytes.</summary>
    /// <param name="after">The last file of the previous page, or null.</param>
    public List<(Cid Cid, long Size)> Wanted(Cid? after, int limit) => database.Query(
        $"SELECT name, max(size) AS size FROM claim WHERE {IsPin} AND name > @p0 GROUP BY name ORDER BY name LIMIT @p1",
        row => (Cid.Parse(row.GetString("name")), row.GetInt64("size")),
        after?.ToString() ?? "",
        limit);

    private List<Pin> Read(string text, params object[] values) =>
        database.Query(
            text,
            row => new Pin(
                row.GetString("owner"),
                Cid.Parse(row.GetString("name")),
                row.GetInt64("size"),
                row.GetString("reason")),
            values);

    private void Claim(Sql sql, string owner, string name, long size, Quota quota, string? replaced, string reason, object expiresAtMs)
    {
        database.Exclude(sql, owner);
        if (quota != Quota.Unlimited && !allowances.TrySpend(owner, quota, size))
        {
            var (bytes, claims) = sql.Query(
                $"{Totals} WHERE owner = @p0 AND name NOT IN (@p1, @p2) AND ({IsPin} OR expires_at_ms > @p3)",
                row => (row.GetInt64("bytes"), row.GetInt64("claims")),
                owner, name, replaced ?? name, Now)[0];
            if (claims >= quota.Claims)
                throw ErrorReason.StorageQuotaExceeded.Because(
                    $"you have {claims} pins and sessions, the most that your quota allows: delete posts or unpin files",
                    ErrorMetadata.OfLimit(quota.Claims, "pins"));
            if (size > quota.Bytes - bytes)
                throw ErrorReason.StorageQuotaExceeded.Because(
                    $"the file has {size} bytes, but only {Math.Max(0, quota.Bytes - bytes)} bytes of your quota are left",
                    ErrorMetadata.OfLimit(quota.Bytes, "bytes"));
            allowances.Grant(owner, quota, new Quota(bytes + size, claims + 1));
        }

        sql.Execute(
            "INSERT INTO claim (owner, name, size, reason, expires_at_ms) "
            + "VALUES (@p0, @p1, @p2, @p3, CAST(@p4 AS BIGINT)) ON CONFLICT (owner, name) "
            + "DO UPDATE SET size = excluded.size, reason = excluded.reason, expires_at_ms = excluded.expires_at_ms",
            owner, name, size, reason, expiresAtMs);
    }
}
