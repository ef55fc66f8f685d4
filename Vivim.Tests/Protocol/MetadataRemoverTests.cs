using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using MetadataExtractor;
using MetadataExtractor.Formats.Exif;
using MetadataExtractor.Formats.QuickTime;
using Vivim.Protocol.Content;
using Vivim.Protocol.Media;

namespace Vivim.Tests.Protocol;

/// <summary>Other programs have made the files, and MetadataExtractor reads the results.</summary>
public sealed class MetadataRemoverTests
{
    private static readonly Vector[] Vectors = JsonSerializer.Deserialize<Vector[]>(
        File.ReadAllText(Repository.PathOfFixture("media", "vectors.json")), JsonSerializerOptions.Web)!;

    public static TheoryData<string> Titles => [.. Vectors.Select(vector => vector.Title)];

    [Theory]
    [MemberData(nameof(Titles))]
    public void A_vector_gives_its_bytes_or_its_refusal(string title)
    {
        var vector = Vectors.Single(vector => vector.Title == title);
        var original = vector.ReadInput();
        if (vector.Refused is { } reason)
        {
            Assert.Equal(reason, Assert.Throws<UncleanableFileException>(() => Clean(original, vector.Name)).Message);
            return;
        }

        var cleaned = Clean(original, vector.Name).Bytes;
        if (vector.Sha256 is null)
        {
            Assert.Equal(original, cleaned);
            return;
        }

        Assert.Equal(vector.Sha256, Convert.ToHexStringLower(SHA256.HashData(cleaned)));
        Assert.Equal(MediaType.Of(original).Split('/')[0], MediaType.Of(cleaned).Split('/')[0]);
        Assert.DoesNotMatch(@"Ida Example|GPS|12\.58|loci|©xyz", Encoding.Latin1.GetString(cleaned));
        Assert.Equal(MetadataState.None, Clean(cleaned).State);
    }

    [Theory]
    [InlineData("jpg")]
    [InlineData("png")]
    [InlineData("webp")]
    [InlineData("heic")]
    [InlineData("avif")]
    public void A_photo_keeps_only_its_orientation(string extension)
    {
        var before = Describe(Read(extension));
        var after = Describe(Clean(Read(extension)).Bytes);

        Assert.NotEmpty(before.OfType<GpsDirectory>());
        Assert.Empty(after.SelectMany(directory => directory.Errors));
        var exif = Assert.Single(after.OfType<ExifDirectoryBase>());
        Assert.Equal(ExifDirectoryBase.TagOrientation, Assert.Single(exif.Tags).Type);
        Assert.Equal(6, exif.GetInt32(ExifDirectoryBase.TagOrientation));
    }

    [Theory]
    [InlineData("mov")]
    [InlineData("mp4")]
    public void A_video_keeps_its_rotation(string extension)
    {
        var original = Read(extension);

        Assert.NotEqual(0, GetRotation(original));
        Assert.Equal(GetRotation(original), GetRotation(Clean(original).Bytes));

        static double GetRotation(byte[] video) => Describe(video).OfType<QuickTimeTrackHeaderDirectory>().Single()
            .GetDouble(QuickTimeTrackHeaderDirectory.TagRotation);
    }

    [Theory]
    [InlineData("plain words", MetadataState.None)]
    [InlineData("", MetadataState.None)]
    [InlineData("<gpx/>", MetadataState.MayRemain)]
    [InlineData("%PDF-1.7", MetadataState.MayRemain)]
    [InlineData("PK\u0003\u0004", MetadataState.MayRemain)]
    public void Only_plain_text_counts_as_a_document_without_metadata(string content, MetadataState expected) =>
        Assert.Equal(expected, Clean(Encoding.Latin1.GetBytes(content)).State);

    [Fact]
    public void A_damaged_file_is_refused_or_stays_about_as_small()
    {
        const int MaxGrowthBytes = 16;
        var random = new Random(1);
        var wholeFiles = Vectors.Where(vector => vector is { Cut: 0, Text: null });
        foreach (var original in wholeFiles.Select(vector => vector.ReadInput()))
        {
            for (var i = 0; i < 60; i++)
            {
                var damaged = original[..(i % 4 == 0 ? random.Next(1, original.Length) : original.Length)];
                for (var flips = 0; flips < 4; flips++) damaged[random.Next(damaged.Length)] = (byte)random.Next(256);

                var failure = Record.Exception(
                    () => Assert.InRange(Clean(damaged).Bytes.Length, 1, damaged.Length + MaxGrowthBytes));
                Assert.True(failure is null or UncleanableFileException, $"{failure}");
            }
        }
    }

    private static byte[] Read(string extension) =>
        File.ReadAllBytes(Repository.PathOfFixture("media", $"tagged.{extension}"));

    private static IReadOnlyList<MetadataExtractor.Directory> Describe(byte[] file) =>
        ImageMetadataReader.ReadMetadata(new MemoryStream(file));

    private static (byte[] Bytes, MetadataState State) Clean(byte[] file, string? name = null)
    {
        var cleaned = MetadataRemover.Clean(new MemoryStream(file), name);
        var bytes = new byte[cleaned.Bytes.Length];
        cleaned.Bytes.ReadExactly(bytes);
        return (bytes, cleaned.State);
    }

    /// <summary>Vivim.Tests/fixtures/media/README.md explains the fields.</summary>
    private sealed record Vector(
        string Title, string? File, int Cut, string? Text, string? Name, string? Sha256, string? Refused)
    {
        public byte[] ReadInput()
        {
            var start = File is null ? [] : System.IO.File.ReadAllBytes(Repository.PathOfFixture("media", File));
            return [.. start[..^Cut], .. Encoding.Latin1.GetBytes(Text ?? "")];
        }
    }
}
