using System.Security.Cryptography;
using Google.Protobuf;
using Vivim.Protocol.Encoding;
using Vivim.Social.Messaging.V1;
using Vivim.Storage.Tables;

namespace Vivim.Social.Messaging.Tables;

/// <summary>The heads of replicas, as their operator has them and as their home has recorded them.</summary>
internal static class HeadTable
{
    public const int PageSize = 2_000;

    internal const string Schema = """
        CREATE INDEX circle_home ON circle (home, id);
        CREATE INDEX circle_delivery_operator ON circle_delivery (operator, circle);
        """;

    /// <summary>Lists one page of this operator's replicas of a home's logs.</summary>
    public static List<Head> ListHeld(Sql sql, string home, string after) => sql.QueryAs<Head>(
        $"SELECT id AS circle, head AS sequence FROM circle WHERE home = @p0 AND id > @p1 ORDER BY id LIMIT {PageSize}",
        home,
        after);

    public static List<Head> ListHeld(Sql sql, string home) =>
        sql.QueryAs<Head>("SELECT id AS circle, head AS sequence FROM circle WHERE home = @p0", home);

    /// <summary>Lists what this home believes that an operator has.</summary>
    public static List<Head> ListRecorded(Sql sql, string @operator) =>
        sql.QueryAs<Head>(
            "SELECT circle, delivered AS sequence FROM circle_delivery WHERE operator = @p0 AND delivered > 0",
            @operator);

    public static ByteString Digest(IEnumerable<Head> heads)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var head in heads.OrderBy(head => head.Circle, StringComparer.Ordinal))
        {
            hash.AppendData(new CanonicalWriter().Text(head.Circle).U64(head.Sequence).Written);
        }

        return ByteString.CopyFrom(hash.GetHashAndReset());
    }
}
