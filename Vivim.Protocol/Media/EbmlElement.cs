namespace Vivim.Protocol.Media;

/// <summary>An element of a Matroska or WebM file (RFC 8794). The offsets count from the start of the file.</summary>
/// <param name="IsOpen">Whether its size is unknown, as a live recorder leaves it. It then ends with its parent.</param>
internal sealed record EbmlElement(FileEdits File, long Id, long Start, long Body, long End, bool IsOpen)
{
    private const byte VoidId = 0xEC;

    public long Size => End - Body;

    public static EbmlElement Read(FileEdits file, long start, long parentEnd)
    {
        var idSize = MeasureNumber(file, start);
        FileEdits.RequireIntact(idSize <= 4);
        var sizeAt = start + idSize;
        var body = sizeAt + MeasureNumber(file, sizeAt);
        var digits = file.Read(sizeAt, body - sizeAt);
        var isOpen = digits[0] == 0xFF >> (digits.Length - 1) && !digits[1..].ContainsAnyExcept(byte.MaxValue);
        var end = isOpen ? parentEnd : body + ReadVariableNumber(file, sizeAt);
        FileEdits.RequireIntact(body <= end && end <= parentEnd);
        return new EbmlElement(file, file.ReadNumber(start, idSize), start, body, end, isOpen);
    }

    /// <summary>Returns the length of a variable-size number, which its leading zeros tell.</summary>
    public static int MeasureNumber(FileEdits file, long at)
    {
        var size = byte.LeadingZeroCount(file.ReadByte(at)) + 1;
        FileEdits.RequireIntact(size <= 8);
        return size;
    }

    public static long ReadVariableNumber(FileEdits file, long at)
    {
        var size = MeasureNumber(file, at);
        return ((long)(file.ReadByte(at) & (0xFF >> size)) << (8 * (size - 1))) + file.ReadNumber(at + 1, size - 1);
    }

    /// <summary>Returns the header of an element that players skip, and that has a length in all.</summary>
    public static byte[] CreateVoid(long length)
    {
        var digits = (int)Math.Min(length - 1, 8);
        var header = new byte[1 + digits];
        header[0] = VoidId;
        for (var i = 0; i < digits; i++) header[digits - i] = (byte)((length - header.Length) >> (8 * i));
        header[1] |= (byte)(0x100 >> digits);
        return header;
    }

    /// <summary>Yields the elements within this one. Those within an open child follow it as its siblings.</summary>
    public IEnumerable<EbmlElement> ListChildren()
    {
        for (var at = Body; at < End;)
        {
            var child = Read(File, at, End);
            yield return child;
            at = child.IsOpen ? child.Body : child.End;
        }
    }

    public EbmlElement? Find(long id) => ListChildren().FirstOrDefault(child => child.Id == id);

    public long ReadNumber() => File.ReadNumber(Body, Size);

    /// <summary>Makes this an element of zeros that players skip. It keeps its size, so that indexes stay right.</summary>
    public void Erase()
    {
        FileEdits.RequireIntact(!IsOpen);
        if (Id == VoidId) File.Overwrite(Body, End);
        else File.Overwrite(Start, End, CreateVoid(End - Start));
    }
}
