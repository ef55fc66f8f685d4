namespace Vivim.Mls;

/// <summary>The default extension types, which every client supports without listing them (RFC 9420 §7.2).</summary>
internal enum ExtensionType : ushort
{
    ApplicationId = 1,
    RatchetTree = 2,
    RequiredCapabilities = 3,
    ExternalPub = 4,
    ExternalSenders = 5,
}

/// <summary>An extension of any type. Unknown ones are kept, because signatures and hashes cover them (§13.4).</summary>
internal sealed record Extension(ExtensionType Type, byte[] Data)
{
    public static Extension[] ReadList(ref TlsReader reader)
    {
        var extensions = reader.ReadList(Read, Limits.MaxCodePoints);
        if (extensions.Length > 1 && extensions.DistinctBy(extension => extension.Type).Count() != extensions.Length)
            throw new MlsException("a list has two extensions of one type");
        return extensions;
    }

    public static void WriteList(TlsWriter writer, Extension[] extensions) => writer.WriteList(extensions, extension =>
    {
        writer.WriteUInt16((ushort)extension.Type);
        writer.WriteOpaque(extension.Data);
    });

    private static Extension Read(ref TlsReader reader) => new((ExtensionType)reader.ReadUInt16(), reader.ReadOpaque());
}
