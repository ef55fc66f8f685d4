using System.Numerics.Tensors;

namespace Vivim.Agents.Ai.Embeddings;

/// <summary>As much of a text as the model reads at once, with its unit vector.</summary>
internal sealed record Passage(int[] Tokens, float[] Vector);

/// <summary>A text as the model has read it.</summary>
/// <param name="Passages">At least one.</param>
internal sealed record EmbeddedText(IReadOnlyList<Passage> Passages)
{
    /// <summary>Scales a vector to the length 1, so that a dot product is a cosine.</summary>
    public static float[] Normalize(float[] vector)
    {
        TensorPrimitives.Divide(vector, Math.Max(TensorPrimitives.Norm(vector), float.Epsilon), vector);
        return vector;
    }

    public int CountTokens() => Passages.Sum(passage => passage.Tokens.Length);

    /// <summary>
    /// Returns the whole text's unit vector: the mean of its passages, so that a long text's end counts too.
    /// </summary>
    public float[] ComputeVector()
    {
        if (Passages is [var only]) return only.Vector;
        var sum = new float[Passages[0].Vector.Length];
        foreach (var passage in Passages) TensorPrimitives.MultiplyAdd(passage.Vector, passage.Tokens.Length, sum, sum);
        return Normalize(sum);
    }
}
