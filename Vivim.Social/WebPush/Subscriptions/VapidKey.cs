using System.Security.Cryptography;
using Vivim.Storage.Tables;

namespace Vivim.Social.WebPush.Subscriptions;

/// <summary>The P-256 key by which push services know this cluster (RFC 8292). It decrypts nothing.</summary>
/// <param name="PublicKey">An uncompressed point.</param>
internal sealed record VapidKey(byte[] PublicKey, byte[] PrivateKey)
{
    public const string Schema = """
        CREATE TABLE IF NOT EXISTS push_key (id BIGINT PRIMARY KEY, public_key BYTEA NOT NULL, private_key BYTEA NOT NULL);
        """;

    /// <summary>The first byte of an uncompressed point.</summary>
    public const byte UncompressedTag = 4;

    public static VapidKey? Find(Sql sql) =>
        sql.QueryAs<VapidKey>("SELECT public_key, private_key FROM push_key").SingleOrDefault();

    /// <summary>Makes the key, unless another node has come first.</summary>
    public static VapidKey Create(Sql sql)
    {
        using var generated = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var key = generated.ExportParameters(includePrivateParameters: true);
        byte[] point = [UncompressedTag, .. key.Q.X!, .. key.Q.Y!];
        sql.Execute("INSERT INTO push_key (id, public_key, private_key) VALUES (1, @p0, @p1) ON CONFLICT DO NOTHING", point, key.D!);
        return Find(sql)!;
    }
}
