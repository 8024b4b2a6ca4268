using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Modules.Json;

/// <summary>Turns a document that RedisJSON 1 has saved into text. Each value is a tag followed by its fields, and a container's by its count.</summary>
/// <remarks>The text then takes the path of any other saved document, which checks the remaining limits.</remarks>
internal readonly struct RedisJson1Reader(RdbModuleFieldBuffer fields, JsonParser scalars, JsonWriter text)
{
    private const ulong NullTag = 1;
    private const ulong StringTag = 2;
    private const ulong FloatTag = 4;
    private const ulong IntegerTag = 8;
    private const ulong BooleanTag = 16;
    private const ulong ObjectTag = 32;
    private const ulong ArrayTag = 64;
    private const ulong MemberTag = 128;

    /// <summary>Appends the next value to the text.</summary>
    /// <param name="depth">The number of containers around the value.</param>
    /// <exception cref="InvalidDataException">The fields are damaged, or the document exceeds a limit.</exception>
    public void ReadValue(int depth)
    {
        var tag = fields.TakeNumber();
        if (tag is not (ObjectTag or ArrayTag))
        {
            text.Write(ReadScalar(tag));
            scalars.Reset();
        }
        else if (depth >= JsonLimits.DepthMax)
        {
            throw new InvalidDataException(JsonLimits.TooDeep);
        }
        else if (tag == ObjectTag)
        {
            ReadObject(depth + 1);
        }
        else
        {
            ReadArray(depth + 1);
        }

        if (text.IsTooLong)
        {
            throw new InvalidDataException(JsonLimits.TooLarge);
        }
    }

    private JsonValue ReadScalar(ulong tag) => tag switch
    {
        NullTag => scalars.Null(),
        StringTag => scalars.String(fields.TakeString()),
        FloatTag => fields.TakeDouble() is var number && double.IsFinite(number)
            ? scalars.Float(number)
            : throw new InvalidDataException("a number that is not finite"),
        IntegerTag => scalars.Integer((long)fields.TakeNumber()),
        BooleanTag => scalars.Boolean(fields.TakeString().SequenceEqual("1"u8)),
        _ => throw new InvalidDataException($"a value with the unknown tag {tag}"),
    };

    private void ReadObject(int depth)
    {
        text.BeginObject();
        for (var left = fields.TakeNumber(); left > 0; left--)
        {
            text.BeginMember(fields.TakeNumber() == MemberTag ? fields.TakeString() : throw new InvalidDataException("a member without a name"));
            ReadValue(depth);
        }

        text.EndObject();
    }

    private void ReadArray(int depth)
    {
        text.BeginArray();
        for (var left = fields.TakeNumber(); left > 0; left--)
        {
            text.BeginElement();
            ReadValue(depth);
        }

        text.EndArray();
    }
}
