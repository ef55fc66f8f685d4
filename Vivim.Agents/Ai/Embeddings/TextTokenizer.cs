using System.Text.RegularExpressions;
using ICU4N.Text;
using Microsoft.ML.Tokenizers;
using Vivim.Protocol;

namespace Vivim.Agents.Ai.Embeddings;

/// <summary>Turns texts into the token ids of a sentence model.</summary>
internal abstract partial class TextTokenizer
{
    /// <summary>No model for one language has a vocabulary this large, and every multilingual one has.</summary>
    private const int MultilingualSize = 100_000;

    private const int MaxFileBytes = 64 << 20;

    /// <summary>The id that begins each input.</summary>
    public abstract int Start { get; }

    /// <summary>The id that ends each input.</summary>
    public abstract int End { get; }

    public abstract int Unknown { get; }

    public bool IsMultilingual => Size >= MultilingualSize;

    protected abstract int Size { get; }

    public static TextTokenizer Load(EmbeddingModelFiles files) =>
        files.WordPieces is { } vocabulary ? new Bert(vocabulary, files.IsUncased) : new Roberta(files.SentencePieces!);

    /// <summary>Returns a text's ids, without <see cref="Start"/> and <see cref="End"/>.</summary>
    public abstract int[] Encode(string text);

    /// <summary>
    /// BERT's tokenizer. The library's own drops symbols such as "$", and strips no accents in a program without ICU's data.
    /// </summary>
    private sealed partial class Bert : TextTokenizer
    {
        /// <summary>Punctuation, ASCII's symbols and Chinese characters are words of their own.</summary>
        private const string Single = @"\p{P}$+<=>^`|~\u3400-\u4DBF\u4E00-\u9FFF\uF900-\uFAFF";

        private readonly Dictionary<string, int> ids = new(StringComparer.Ordinal);
        private readonly WordPieceTokenizer pieces;
        private readonly bool isUncased;

        public Bert(string vocabulary, bool isUncased)
        {
            this.isUncased = isUncased;
            using var file = new MemoryStream(RegularFile.Read(vocabulary, MaxFileBytes));
            using var lines = new StreamReader(file, leaveOpen: true);
            for (var id = 0; lines.ReadLine() is { } token; id++) ids[token] = id;
            if (!ids.ContainsKey("[CLS]") || !ids.ContainsKey("[SEP]") || !ids.ContainsKey("[UNK]"))
            {
                throw new InvalidDataException("vocab.txt lacks [CLS], [SEP] or [UNK], so it is not that of a BERT model");
            }

            file.Position = 0;
            pieces = WordPieceTokenizer.Create(file, new() { PreTokenizer = new RegexPreTokenizer(Word, null) });
        }

        public override int Start => ids["[CLS]"];

        public override int End => ids["[SEP]"];

        public override int Unknown => ids["[UNK]"];

        protected override int Size => ids.Count;

        [GeneratedRegex($@"[{Single}]|[^\s{Single}]+", RegexOptions.None, 10_000)]
        private static partial Regex Word { get; }

        [GeneratedRegex(@"[\p{Cc}\p{Cf}\p{Co}\uFFFD-[\t\n\r]]", RegexOptions.None, 10_000)]
        private static partial Regex Invisible { get; }

        [GeneratedRegex(@"\p{Mn}", RegexOptions.None, 10_000)]
        private static partial Regex Accent { get; }

        public override int[] Encode(string text)
        {
            var cleaned = Invisible.Replace(text, "");
            if (isUncased) cleaned = Accent.Replace(Normalizer2.NFDInstance.Normalize(cleaned), "").ToLowerInvariant();
            return [.. pieces.EncodeToIds(cleaned)];
        }
    }

    /// <summary>
    /// XLM-RoBERTa's tokenizer, whose ids are SentencePiece's moved up by one, below which lie its special tokens.
    /// </summary>
    private sealed class Roberta : TextTokenizer
    {
        private readonly SentencePieceTokenizer pieces;

        public Roberta(string model)
        {
            using var file = new MemoryStream(RegularFile.Read(model, MaxFileBytes));
            pieces = SentencePieceTokenizer.Create(file, addBeginningOfSentence: false, addEndOfSentence: false);
            if (pieces.UnknownId != 0)
            {
                throw new InvalidDataException("sentencepiece.bpe.model is not that of an XLM-RoBERTa model");
            }
        }

        public override int Start => 0;

        public override int End => 2;

        public override int Unknown => 3;

        protected override int Size => pieces.Vocabulary.Count;

        public override int[] Encode(string text) =>
            [.. pieces.EncodeToIds(text).Select(id => id == pieces.UnknownId ? Unknown : id + 1)];
    }
}
