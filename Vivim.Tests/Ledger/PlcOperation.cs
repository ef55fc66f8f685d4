using System.Buffers.Text;
using System.Globalization;
using System.Numerics;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using SimpleBase;

namespace Vivim.Tests.Ledger;

/// <summary>An entry of a did:plc audit log. The log does not name the signer, so this class finds it by the signature.</summary>
internal sealed class PlcOperation(JsonElement entry)
{
    private readonly JsonElement operation = entry.GetProperty("operation");

    public string Cid => entry.GetProperty("cid").GetString()!;

    public string? Previous => operation.GetProperty("prev").GetString();

    public bool IsNullified => entry.GetProperty("nullified").GetBoolean();

    public long TimeMs => entry.GetProperty("createdAt").GetDateTimeOffset().ToUnixTimeMilliseconds();

    /// <summary>Empty for a tombstone. A legacy operation has a recovery key and a signing key.</summary>
    public string[] RotationKeys => operation.TryGetProperty("rotationKeys", out var keys)
        ? [.. keys.EnumerateArray().Select(key => key.GetString()!)]
        : [.. ((string[])["recoveryKey", "signingKey"]).Where(name => operation.TryGetProperty(name, out _))
            .Select(name => $"{operation.GetProperty(name)}")];

    public bool IsSignedBy(string didKey)
    {
        var bytes = Base58.Bitcoin.Decode(didKey.AsSpan("did:key:z".Length));
        using var key = ECDsa.Create(Decompress(isSecp256k1: bytes[0] == 0xe7, bytes[2..]));
        var signature = Base64Url.DecodeFromChars(operation.GetProperty("sig").GetString());
        return key.VerifyData(DagCbor(operation), signature, HashAlgorithmName.SHA256);
    }

    /// <summary>SEC 1 §2.3.4. Both primes are 3 modulo 4, so a power gives the square root.</summary>
    private static ECParameters Decompress(bool isSecp256k1, byte[] point)
    {
        var (oid, p, a, b) = isSecp256k1
            ? ("1.3.132.0.10", Number("fffffffffffffffffffffffffffffffffffffffffffffffffffffffefffffc2f"), 0, Number("7"))
            : ("1.2.840.10045.3.1.7", Number("ffffffff00000001000000000000000000000000ffffffffffffffffffffffff"), -3,
                Number("5ac635d8aa3a93e7b3ebbd55769886bc651d06b0cc53b0f63bce3c3e27d2604b"));
        var x = Number(Convert.ToHexString(point[1..]));
        var y = BigInteger.ModPow((x * x * x) + (a * x) + b, (p + 1) / 4, p);
        var digits = (y.IsEven == (point[0] == 2) ? y : p - y).ToByteArray(isUnsigned: true, isBigEndian: true);
        return new()
        {
            Curve = ECCurve.CreateFromValue(oid),
            Q = new() { X = point[1..], Y = [.. new byte[32 - digits.Length], .. digits] }
        };

        static BigInteger Number(string hex) => BigInteger.Parse("0" + hex, NumberStyles.HexNumber, CultureInfo.InvariantCulture);
    }

    /// <summary>The signed bytes: DAG-CBOR without the signature. The logs hold only ASCII texts of less than 256 characters.</summary>
    private static byte[] DagCbor(JsonElement value)
    {
        if (value.ValueKind == JsonValueKind.Null) return [0xf6];
        if (value.ValueKind == JsonValueKind.String) return Text(value.GetString()!);
        if (value.ValueKind == JsonValueKind.Array)
            return [.. Head(4, value.GetArrayLength()), .. value.EnumerateArray().SelectMany(DagCbor)];
        var fields = value.EnumerateObject().Where(field => field.Name != "sig")
            .OrderBy(field => field.Name.Length).ThenBy(field => field.Name, StringComparer.Ordinal).ToList();
        return [.. Head(5, fields.Count), .. fields.SelectMany(field => Text(field.Name).Concat(DagCbor(field.Value)))];

        static byte[] Text(string text) => [.. Head(3, text.Length), .. Encoding.ASCII.GetBytes(text)];

        static byte[] Head(int type, int length) => length < 24 ? [(byte)((type << 5) | length)] : [(byte)((type << 5) | 24), (byte)length];
    }
}
