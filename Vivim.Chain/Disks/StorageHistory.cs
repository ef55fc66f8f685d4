using System.Text.Json;
using Microsoft.Extensions.Logging;
using Vivim.Protocol;

namespace Vivim.Chain.Disks;

/// <summary>The file with a node's samples, so that a restart keeps the forecast. Losing it costs nothing else.</summary>
internal sealed class StorageHistory(string path, ILogger log)
{
    public const string FileName = "storage-history.json";

    private const int MaxFileBytes = 1 << 20;

    public List<StorageSample> Read()
    {
        try
        {
            if (!File.Exists(path)) return [];
            var samples = JsonSerializer.Deserialize<List<StorageSample?>>(RegularFile.Read(path, MaxFileBytes)) ?? [];
            return [.. samples.OfType<StorageSample>()
                .Where(sample => sample.Bytes is not null)
                .OrderBy(sample => sample.AtMs)];
        }
        catch (Exception e) when (e is JsonException or InvalidDataException or IOException or UnauthorizedAccessException)
        {
            log.LogWarning("{File} is ignored, so the disk's growth is measured anew: {Cause}", path, e.Message);
            return [];
        }
    }

    public void Write(List<StorageSample> samples)
    {
        var temporary = $"{path}.new";
        try
        {
            File.Delete(temporary);
            File.WriteAllBytes(temporary, JsonSerializer.SerializeToUtf8Bytes(samples));
            File.Move(temporary, path, overwrite: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A full disk has its own warnings, and the report must go on working then.
            log.LogDebug("{File} is not written: {Cause}", path, e.Message);
        }
    }
}
