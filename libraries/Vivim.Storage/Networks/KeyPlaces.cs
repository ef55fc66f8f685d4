using System.Text.Json;
using Vivim.Protocol;

namespace Vivim.Storage.Networks;

/// <summary>
/// Where a node found its secrets at its last start. The node notes it in its data folder for the command line, which
/// does not know the node's settings.
/// </summary>
/// <param name="Node">The node's name in its cluster, or null.</param>
/// <param name="Network">The absolute path of the network folder, or null if that is the data folder.</param>
/// <param name="Elsewhere">The secrets that settings provide, each with its file or variable.</param>
public sealed record KeyPlaces(string? Node, string? Network, IReadOnlyDictionary<string, string> Elsewhere)
{
    private const string FileName = "key-places.json";
    private const int MaxBytes = 64 << 10;

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    /// <summary>Reads a data folder's note, or returns null if it has none.</summary>
    /// <exception cref="InvalidDataException">The note is damaged.</exception>
    public static KeyPlaces? Read(string data)
    {
        var file = Path.Combine(data, FileName);
        try
        {
            return File.Exists(file) ? JsonSerializer.Deserialize<KeyPlaces>(RegularFile.Read(file, MaxBytes), Json) : null;
        }
        catch (JsonException e)
        {
            throw new InvalidDataException($"{file} is damaged: delete it, or start the node, which writes it again", e);
        }
    }

    /// <summary>Replaces a data folder's note.</summary>
    /// <exception cref="IOException">The folder cannot be written.</exception>
    public void Write(string data)
    {
        var file = Path.Combine(data, FileName);
        File.Delete(file);
        DurableFile.Create(file, JsonSerializer.SerializeToUtf8Bytes(this, Json), OperatorFolder.Readable);
    }
}
