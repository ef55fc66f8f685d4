using System.Text;
using System.Text.Json;
using Vivim.Mls;

namespace Vivim.Tests.Mls;

/// <summary>Reads the MLS working group's test vectors.</summary>
internal static class Vectors
{
    public static JsonElement Load(string path) =>
        JsonElement.Parse(File.ReadAllBytes(SharedMaterial.PathOf($"vectors/{path}")));

    /// <summary>The cases of one cipher suite, with those that name no suite. There is at least one.</summary>
    public static List<JsonElement> LoadCases(string name, int suite = CipherSuite.Id)
    {
        var cases = Load($"mls/{name}.json").EnumerateArray()
            .Where(vector => !vector.TryGetProperty("cipher_suite", out var id) || id.GetInt32() == suite)
            .ToList();
        Assert.NotEmpty(cases);
        return cases;
    }

    public static byte[] GetHex(this JsonElement vector, string name) => vector.GetProperty(name).GetHex();

    public static byte[] GetHex(this JsonElement value) => Convert.FromHexString(value.GetString()!);

    public static byte[] GetLabel(this JsonElement vector) =>
        Encoding.ASCII.GetBytes(vector.GetProperty("label").GetString()!);

    public static int GetInt(this JsonElement vector, string name) => vector.GetProperty(name).GetInt32();

    public static List<JsonElement> GetList(this JsonElement vector, string name) =>
        [.. vector.GetProperty(name).EnumerateArray()];

    public static RatchetTree GetTree(this JsonElement vector, string name) =>
        TlsReader.Decode(vector.GetHex(name), RatchetTree.Read);
}
