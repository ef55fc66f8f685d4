using System.Text;
using MetadataExtractor;
using MetadataExtractor.Formats.Exif;
using MetadataExtractor.Formats.QuickTime;
using Vivim.Protocol.Content;
using Vivim.Protocol.Media;

namespace Vivim.Tests.Protocol;

/// <summary>Other programs have made the files, and MetadataExtractor reads the results.</summary>
public sealed class MetadataRemoverTests
{
    private static readonly string[] Extensions = ["jpg", "png", "webp", "gif", "heic", "avif", "mov", "mp4", "m4a"];

    [Theory]
    [InlineData("jpg", "image/jpeg")]
    [InlineData("png", "image/png")]
    [InlineData("webp", "image/webp")]
    [InlineData("gif", "image/gif")]
    [InlineData("heic", "image/heic")]
    [InlineData("avif", "image/avif")]
    [InlineData("mov", "video/quicktime")]
    [InlineData("mp4", "video/mp4")]
    [InlineData("m4a", "audio/mp4")]
    public void A_file_keeps_its_type_and_loses_its_author_and_position(string extension, string type)
    {
        var original = Read(extension);
        var (cleaned, state) = Clean(original);

        Assert.Equal(type, MediaType.Of(original));
        Assert.Equal(type, MediaType.Of(cleaned));
        Assert.Equal(MetadataState.Removed, state);
        Assert.Contains("Ida Example", Encoding.Latin1.GetString(original));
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
    public void A_video_keeps_its_rotation_and_its_samples_stay_in_place(string extension)
    {
        var original = Read(extension);
        var cleaned = Clean(original).Bytes;
        var samples = original.AsSpan().IndexOf("mdat"u8);
        var length = System.Buffers.Binary.BinaryPrimitives.ReadInt32BigEndian(original.AsSpan(samples - 4)) - 4;

        Assert.NotEqual(0, GetRotation(original));
        Assert.Equal(GetRotation(original), GetRotation(cleaned));
        Assert.Equal(original[samples..(samples + length)], cleaned[samples..(samples + length)]);

        static double GetRotation(byte[] video) => Describe(video).OfType<QuickTimeTrackHeaderDirectory>().Single()
            .GetDouble(QuickTimeTrackHeaderDirectory.TagRotation);
    }

    [Theory]
    [InlineData("jpg")]
    [InlineData("png")]
    [InlineData("webp")]
    [InlineData("gif")]
    public void What_a_phone_appends_to_a_picture_is_removed(string extension) =>
        Assert.Equal(Clean(Read(extension)).Bytes, Clean([.. Read(extension), .. Read("mp4")]).Bytes);

    [Theory]
    [InlineData("\0\0\0\0vide", "\0\0\0\0text")]
    [InlineData("avc1\0", "jpeg\0")]
    public void A_track_that_may_hold_a_position_is_reported(string usual, string other)
    {
        var video = Read("mp4");
        Encoding.ASCII.GetBytes(other).CopyTo(video, video.AsSpan().IndexOf(Encoding.ASCII.GetBytes(usual)));

        Assert.Equal(MetadataState.MayRemain, Clean(video).State);
    }

    [Theory]
    [InlineData("plain words", MetadataState.None)]
    [InlineData("", MetadataState.None)]
    [InlineData("<svg xmlns='http://www.w3.org/2000/svg'/>", MetadataState.MayRemain)]
    [InlineData("%PDF-1.7", MetadataState.MayRemain)]
    [InlineData("II*\0\b\0\0\0", MetadataState.MayRemain)]
    public void Another_format_stays_unchanged(string content, MetadataState expected)
    {
        var (bytes, state) = Clean(Encoding.Latin1.GetBytes(content));

        Assert.Equal(content, Encoding.Latin1.GetString(bytes));
        Assert.Equal(expected, state);
    }

    [Fact]
    public void A_damaged_file_never_throws_or_grows()
    {
        var random = new Random(1);
        foreach (var original in Extensions.Select(Read))
        {
            for (var i = 0; i < 500; i++)
            {
                var damaged = original[..(i % 4 == 0 ? random.Next(1, original.Length) : original.Length)];
                for (var flips = 0; flips < 8; flips++) damaged[random.Next(damaged.Length)] = (byte)random.Next(256);

                Assert.InRange(Clean(damaged).Bytes.Length, 1, damaged.Length);
            }
        }
    }

    private static byte[] Read(string extension) =>
        File.ReadAllBytes(Repository.PathOf("tests", "media", $"tagged.{extension}"));

    private static IReadOnlyList<MetadataExtractor.Directory> Describe(byte[] file) =>
        ImageMetadataReader.ReadMetadata(new MemoryStream(file));

    private static (byte[] Bytes, MetadataState State) Clean(byte[] file)
    {
        var cleaned = MetadataRemover.Clean(new MemoryStream(file));
        var bytes = new byte[cleaned.Bytes.Length];
        cleaned.Bytes.Position = 0;
        cleaned.Bytes.ReadExactly(bytes);
        return (bytes, cleaned.State);
    }
}
