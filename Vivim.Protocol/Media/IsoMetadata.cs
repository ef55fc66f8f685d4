namespace Vivim.Protocol.Media;

/// <summary>
/// Erases the metadata of HEIC, AVIF, MP4, MOV and M4A files in place. Their orientation is no part of it:
/// a picture has it in a property, and a video in its track's matrix.
/// </summary>
internal static class IsoMetadata
{
    public static void Remove(FileEdits file)
    {
        var boxes = ListBoxes(file);
        var movie = boxes.Find(box => box.Type == "moov");
        var pictures = boxes.Find(HeifItems.IsListOfPictures);
        FileEdits.RequireIntact(movie is not null || pictures is not null);

        var used = new UsedBytes(file);
        var data = boxes.FindAll(box => box.Type == "mdat");
        if (pictures is not null && HeifItems.Clean(pictures, used) is { } itemData) data.Add(itemData);
        if (movie is not null) MovieTracks.Clean(movie, boxes.FindAll(box => box.Type == "moof"), used);
        used.EraseRest(data);

        var end = boxes.Last(IsNeeded).End;
        foreach (var box in boxes.Where(box => box.Start < end && !IsNeeded(box))) box.Erase();
        file.Delete(end, file.Length);

        bool IsNeeded(IsoBox box) => box == movie
            || box == pictures
            || box.Type is "ftyp" or "mdat" or "moof" or "sidx"
            || (box.Type == "wide" && box.Body == box.End);
    }

    /// <summary>Ends before a vendor's trailer, which need not be a box, and before an appended file.</summary>
    private static List<IsoBox> ListBoxes(FileEdits file)
    {
        var boxes = new List<IsoBox>();
        var at = 0L;
        while (IsoBox.TryRead(file, at, file.Length) is { } box)
        {
            if (box.Type == "ftyp" && boxes.Exists(earlier => earlier.Type == "ftyp")) break;
            FileEdits.RequireIntact(boxes.Count < FileEdits.MaxParts);
            boxes.Add(box);
            at = box.End;
        }

        return boxes;
    }
}
